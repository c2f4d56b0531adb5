// The plaintexts of messages that were sealed, or opened ahead, a moment ago: a subscriber gets
// them without a decryption. One is found by the very object that the store below holds, so what is
// read from the disk is opened and checked.
// Threads: one.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "reference/store/store.h"

namespace atrest::store {

class FreshMessages {
 public:
  static constexpr size_t kBytesMax = 32 << 20;

  // False, and nothing is kept, where there is no room. REQUIRES: SEALED is not kept yet.
  bool Keep(MessagePtr sealed, Bytes plaintext);
  // Gives each once.
  std::optional<Bytes> Take(const MessagePtr& sealed);
  bool Has(const MessagePtr& sealed) const {
    return plaintexts_.contains({sealed->sequence, sealed});
  }
  size_t room() const { return kBytesMax - bytes_; }
  void Clear();

 private:
  // By sequence first: they come at the end and go at the front.
  std::map<std::pair<uint64_t, MessagePtr>, Bytes> plaintexts_;
  size_t bytes_ = 0;
};

}  // namespace atrest::store
