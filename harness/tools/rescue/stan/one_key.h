// Brings the messages of a channel under one key. A server has only one, and its subscriptions stop
// at the first message that another has sealed: before a change of keys, or on another node.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/stan/slice_messages.h"
#include "reference/base/status.h"

namespace atrest::rescue {

class OneKey {
 public:
  // STANDING: which of KEYS; 0 where none opens anything.
  OneKey(const std::vector<stores::Secret>& keys, stores::KeyNumber standing,
         const std::string& channel);

  // Seals RECORD, which the keys OPENED_BY decrypt, anew if needed. Says whether it did.
  Result<bool> Bring(const std::vector<stores::KeyNumber>& opened_by, Bytes& record);

 private:
  stores::ChannelKeys keys_;
  const stores::KeyNumber standing_;
  stores::Digest32 derived_{};
};

}  // namespace atrest::rescue
