// Opens the next messages of a channel on a second processor, while a reader that goes through them
// in order is sent those before. One serves all channels of a store, and works for the reader that
// asked last. Never more ahead than that one has read in order, so at most half the work is in
// vain. Only what the store below has in its cache: nothing is read from the disk sooner than
// without this. A plaintext is found by the very object that the store below holds.
// Ownership: borrows the helper. What it works on it shares, so a channel may end at any time.
// Errors: none. What does not open is left for the caller to open, and to report.
// Threads: the caller's, and the helper's until Clear or the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "reference/store/cipher_run.h"
#include "reference/store/store.h"

namespace atrest::store {

class OpenAhead {
 public:
  // How one channel is read.
  struct Reader {
    MessageStore& below;
    std::shared_ptr<RunCiphers> ciphers;
    uint64_t last = 0;       // the sequence of the last call
    size_t in_order = 0;     // the cost of the payloads that were read in order up to it
    uint64_t looked_to = 0;  // the first sequence that was not considered for a run
  };

  explicit OpenAhead(env::Helper& helper) : helper_(helper) {}

  // SEALED, which may be null, is what the store below has just given for SEQUENCE. Nothing where
  // it was not opened ahead.
  std::optional<Bytes> PlaintextOf(Reader& reader, uint64_t sequence, const MessagePtr& sealed);
  void Clear() { runs_.clear(); }

 private:
  struct Run {
    Run(env::Helper& helper, const Reader& reader, std::vector<MessagePtr> messages);

    const std::vector<MessagePtr> sealed;
    CipherRun opening;
  };

  bool IsNext(const MessagePtr& sealed) const;
  void BeginAnew(Reader& reader);
  std::optional<Bytes> TakeNext(Reader& reader);
  std::vector<MessagePtr> WorthOpening(Reader& reader) const;

  env::Helper& helper_;
  std::deque<Run> runs_;  // the one that is read, and the next; none is over
};

}  // namespace atrest::store
