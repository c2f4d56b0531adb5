// Opens the next messages of a channel on two processors, for a reader that goes through large ones
// in order. Never more ahead than it has read in order, so at most half the work is in vain. Only
// what the store below has in its cache: nothing is read from the disk sooner than without this.
// Ownership: borrows the store and the place for plaintexts, which channels share.
// Errors: none. What does not open is left for the caller to open, and to report.
// Threads: the caller's, and a second one within a call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "reference/crypto/secret.h"
#include "reference/store/fresh_messages.h"
#include "reference/store/store.h"

namespace atrest::store {

class OpenAhead {
 public:
  // KEY: that of the channel.
  OpenAhead(MessageStore& below, crypto::Secret key, FreshMessages& opened)
      : below_(below), key_(std::move(key)), opened_(opened) {}

  // SEALED, which may be null, is what the store below has just given for SEQUENCE. Nothing where
  // it was not opened ahead.
  std::optional<Bytes> PlaintextOf(uint64_t sequence, const MessagePtr& sealed);

 private:
  // From SEQUENCE on; none where they are too few for a thread.
  std::vector<MessagePtr> WorthOpening(uint64_t sequence);
  void OpenAll(const std::vector<MessagePtr>& sealed);

  MessageStore& below_;
  const crypto::Secret key_;
  FreshMessages& opened_;
  uint64_t last_ = 0;    // the sequence of the last call
  size_t in_order_ = 0;  // bytes of the large payloads that were read in order up to it
};

}  // namespace atrest::store
