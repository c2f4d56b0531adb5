// Keeps numbered pieces of an archive in an unnamed temporary file in TMPDIR. An archive may hold
// plaintext, so the pieces are encrypted with a random key that exists only in memory.
// Memory: 16 bytes for each number up to the largest.
// Errors: a Status of the disk. Threads: any number.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "harness/stores/sealing.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::archive {

// The size of the pieces of a volume. Its files are read in any order, and each read costs at least
// one piece.
inline constexpr size_t kVolumePieceBytes = 64 << 10;

class PieceSpool {
 public:
  enum class Limit { kNone, kQuarterOfFreeSpace };

  explicit PieceSpool(Limit limit) : limit_(limit) {}

  // The first call creates the file. A piece that is already there stays as it is.
  Status Put(size_t number, ByteView piece);
  bool Has(size_t number) const;
  // REQUIRES: Has(NUMBER).
  Result<Bytes> Get(size_t number) const;

 private:
  struct Extent {
    uint64_t offset = 0;
    uint64_t size = 0;  // Zero if the piece is absent.
  };

  Status CreateFile();
  Extent ExtentOf(size_t number) const;

  const Limit limit_;
  mutable std::mutex mutex_;
  env::PosixFileSystem disk_;
  std::unique_ptr<env::File> file_;
  Digest32 key_{};
  uint64_t size_ = 0;
  uint64_t size_max_ = UINT64_MAX;
  std::vector<Extent> extents_;
};

}  // namespace atrest::stores::archive
