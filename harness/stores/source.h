// The bytes of one file, read where they are wanted: readers of formats that stand on it hold a
// record at a time, however large the file is.
// Errors: a reader sees zeros where reading fails, and PieceSource::status() says why.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::stores {

inline constexpr char kBecameShorter[] = "a file became shorter while it was read";

class Source {
 public:
  virtual ~Source() = default;
  virtual uint64_t size() const = 0;
  // SIZE bytes from OFFSET on, valid until the next call. REQUIRES: they are within the file.
  virtual ByteView At(uint64_t offset, size_t size) = 0;
};

// Of bytes in memory, which are borrowed: what At gives stays valid with them.
class MemorySource : public Source {
 public:
  explicit MemorySource(ByteView bytes) : bytes_(bytes) {}
  uint64_t size() const override { return bytes_.size(); }
  ByteView At(uint64_t offset, size_t size) override {
    return bytes_.subspan(static_cast<size_t>(offset), size);
  }

 private:
  ByteView bytes_;
};

// Of a file that is read a piece at a time: as much as is asked for, and 64 KiB at least.
class PieceSource : public Source {
 public:
  uint64_t size() const override { return size_; }
  ByteView At(uint64_t offset, size_t size) override;
  const Status& status() const { return status_; }

 protected:
  void Open(const Result<uint64_t>& size);
  // Has PIECE, which holds the last one, hold SIZE bytes from OFFSET on: all within the size that
  // the file had.
  virtual Status Read(uint64_t offset, uint64_t size, Bytes& piece) = 0;

 private:
  uint64_t size_ = 0;
  Bytes piece_;
  uint64_t piece_at_ = 0;
  Status status_;
};

// The offset from which on all of FILE is zero.
uint64_t ZerosFrom(Source& file);

}  // namespace atrest::stores
