// Brings the messages of a channel under one key. A server has only one, and its subscriptions stop
// at the first message that another has sealed: before a change of keys, or on another node.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/stan/inspection.h"
#include "harness/stores/stan/slice_messages.h"

namespace atrest::rescue {

// The key that its server had last: that of the newest message that any opens; 0 for none.
stores::KeyNumber NewestKeyOf(const inspect::Inspection& store);

class OneKey {
 public:
  // STANDING: which of KEYS; 0 where none opens anything.
  OneKey(const std::vector<stores::Secret>& keys, stores::KeyNumber standing,
         const std::string& channel);

  // Seals RECORD, that of MESSAGE, anew if only another key opens it. Says whether it did.
  Result<bool> Bring(const stores::StoredMessage& message, Bytes& record);

 private:
  stores::ChannelKeys keys_;
  const stores::KeyNumber standing_;
  stores::Digest32 derived_{};
};

}  // namespace atrest::rescue
