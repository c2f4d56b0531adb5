// One version of a file, which stays readable when a server removes or replaces the file. It is
// either a copy in memory, or an open descriptor together with the size that the file had.
// Errors: a Status of the operating system. Threads: several may read; one pins and destroys.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reference/env/env.h"

namespace atrest::stores::live {

struct FileState {
  uint64_t size = 0;
  int64_t modified_ns = 0;

  friend bool operator==(const FileState&, const FileState&) = default;
};

// Returns nothing unless PATH leads to a regular file.
std::optional<FileState> StateOfFile(const std::string& path);

// Bounds the memory and the descriptors of all pinned files.
class PinBudget {
 public:
  bool HasMemory(uint64_t bytes) const;
  // Some descriptors are reserved for files that ARE_RECENT. This may raise the process's limit.
  bool HasDescriptor(bool are_recent);

 private:
  friend class PinnedFile;

  uint64_t bytes_ = 0;
  uint64_t descriptors_ = 0;
  uint64_t descriptor_limit_ = 0;
};

class PinnedFile {
 public:
  // Returns null if PATH is no regular file that can be opened. BUDGET is borrowed.
  static std::shared_ptr<PinnedFile> Open(const std::string& path, PinBudget& budget);
  ~PinnedFile();
  PinnedFile(const PinnedFile&) = delete;
  PinnedFile& operator=(const PinnedFile&) = delete;

  // Call one of these two after Open. Each returns false if the file cannot be read as it was.
  bool CopyToMemory();
  bool KeepOpen(bool may_be_mapped);

  const FileState& state() const { return state_; }
  bool is_copy() const { return descriptor_ < 0; }
  // Whether this is EARLIER again, or EARLIER with more bytes at its end if it IS_APPEND_ONLY.
  bool Continues(const PinnedFile& earlier, bool is_append_only) const;
  // False if the pinned bytes have been cut or overwritten.
  bool IsIntact(bool is_append_only) const;

  // These behave like those of env::File, for the pinned version.
  Result<size_t> ReadAt(uint64_t offset, std::span<uint8_t> into) const;
  std::unique_ptr<env::Mapping> Map(uint64_t offset, size_t size) const;
  uint64_t Size() const;

 private:
  PinnedFile(int descriptor, PinBudget& budget);
  bool ReadEnd(Bytes& end) const;

  PinBudget& budget_;
  int descriptor_;
  FileState state_;
  uint64_t inode_ = 0;
  bool may_be_mapped_ = false;
  Bytes bytes_;  // All bytes of a copy, or else the last few.
};

}  // namespace atrest::stores::live
