// Brings the messages of a channel under one key. A server has only one, and its subscriptions stop
// at the first message that another has sealed: before a change of keys, or on another node.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/stan/slice_messages.h"
#include "harness/tools/rescue/stan/message_runs.h"
#include "reference/base/status.h"

namespace atrest::rescue {

class OneKey {
 public:
  // STANDING: which of KEYS; 0 where none opens anything.
  OneKey(const std::vector<stores::Secret>& keys, stores::KeyNumber standing,
         const std::string& channel);

  // Encrypts RECORD, which belongs to RUN, anew if it has another key or a second encryption.
  // Returns whether its key has changed.
  Result<bool> Bring(const MessageRun& run, Bytes& record);

 private:
  stores::ChannelKeys keys_;
  const stores::KeyNumber standing_;
  stores::Digest32 derived_{};
};

}  // namespace atrest::rescue
