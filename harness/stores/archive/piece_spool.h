// Keeps the pieces of an archive: the first in memory, and the others in an unnamed temporary file
// in TMPDIR. An archive may hold plaintext, so those are encrypted with a random key that exists
// only in memory.
// Errors: a Status of the disk. Threads: one while pieces are added; then any number.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/stores/sealing.h"
#include "reference/env/env.h"

namespace atrest::stores::archive {

class PieceSpool {
 public:
  explicit PieceSpool(uint64_t memory_bytes = 32 << 20) : room_(memory_bytes) {}

  // The pieces are numbered from 0.
  Status Add(Bytes piece);
  Result<Bytes> Get(size_t number) const;

 private:
  Status Write(ByteView piece);

  uint64_t room_;  // What is left of the memory.
  std::vector<Bytes> held_;
  std::unique_ptr<env::File> file_;
  Digest32 key_{};
  uint64_t writes_ = 0;
  std::vector<uint64_t> bounds_ = {0};  // Of the pieces in the file.
};

}  // namespace atrest::stores::archive
