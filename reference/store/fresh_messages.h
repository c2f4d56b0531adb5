// The plaintexts of messages that were sealed a moment ago: a subscriber gets them without a
// decryption. One is found by the very object that the store below holds, so what is read from the
// disk is opened and checked.
// Threads: one.
#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "reference/base/sequence_map.h"
#include "reference/store/store.h"

namespace atrest::store {

class FreshMessages {
 public:
  static constexpr size_t kBytesMax = 32 << 20;

  // SEALED is a message of CHANNEL. False, and nothing is kept, where there is no room.
  bool Keep(const MessageStore& channel, MessagePtr sealed, Bytes plaintext);
  // Gives each once.
  std::optional<Bytes> Take(const MessageStore& channel, const MessagePtr& sealed);
  void Clear();

 private:
  struct Kept {
    MessagePtr sealed;
    Bytes plaintext;
  };

  std::map<const MessageStore*, SequenceMap<Kept>> channels_;
  size_t bytes_ = 0;
};

}  // namespace atrest::store
