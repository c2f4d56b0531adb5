// Reads the messages that any of several copies of a stream holds, in ascending order. Where the
// copies differ, the first one counts.
// Errors: see status(). Ownership: copies and workers are borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// The error for a copy whose files no longer match what was examined.
Status ChangedMeanwhile(const StreamCopy& copy);

class MergedCursor {
 public:
  // Only the first copy gets the WORKERS, so that memory does not grow with the number of copies.
  MergedCursor(std::vector<const StreamCopy*> copies, const stores::Workers& workers);
  MergedCursor(const MergedCursor&) = delete;
  MergedCursor& operator=(const MergedCursor&) = delete;

  // Returns false at the end.
  bool Next();
  // Valid until the next call.
  const stores::FoundMessage& message() const { return *message_; }
  // The messages so far whose copies differ.
  const stores::jetstream::Sequences& differing() const { return differing_; }
  // Fails if a copy did not deliver all of its messages. REQUIRES: Next has returned false.
  Status status() const;

 private:
  void Pass(uint64_t sequence);

  const std::vector<const StreamCopy*> copies_;
  const stores::Workers alone_;
  std::vector<CopyCursor> cursors_;
  std::vector<CopyCursor*> open_;
  const stores::FoundMessage* message_ = nullptr;
  stores::jetstream::Sequences differing_;
};

}  // namespace atrest::rescue
