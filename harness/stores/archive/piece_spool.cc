#include "harness/stores/archive/piece_spool.h"

#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>

#include "harness/stores/encode.h"
#include "reference/base/assign.h"

namespace atrest::stores::archive {

Status PieceSpool::CreateFile() {
  const char* given = std::getenv("TMPDIR");
  const std::string directory = given != nullptr && *given != '\0' ? given : "/tmp";
  if (limit_ == Limit::kQuarterOfFreeSpace) {
    std::error_code error;
    size_max_ = std::filesystem::space(directory, error).available / 4;
    if (error) return {Code::kIo, directory + ": " + error.message()};
  }
  env::SystemEntropy().Fill(key_);
  std::string path;
  ATREST_ASSIGN(file_, disk_.CreateTemporary(directory, "atrest-archive-", &path));
  return disk_.Remove(path);
}

Status PieceSpool::Put(size_t number, ByteView piece) {
  const std::lock_guard lock(mutex_);
  if (file_ == nullptr) ATREST_TRY(CreateFile());
  if (number >= extents_.size()) extents_.resize(number + 1);
  if (extents_[number].size > 0) return {};
  // The offset is the nonce, so it is not used again even if the write fails.
  const Extent extent{size_, piece.size() + kOverheadBytes};
  size_ += extent.size;
  if (size_ > size_max_) return {Code::kIo, "the temporary file has reached its limit"};
  ATREST_TRY(
      file_->WriteAt(extent.offset, Sealed(Cipher::kAes, key_, Nonce(0, extent.offset), piece)));
  extents_[number] = extent;
  return {};
}

PieceSpool::Extent PieceSpool::ExtentOf(size_t number) const {
  const std::lock_guard lock(mutex_);
  return number < extents_.size() ? extents_[number] : Extent();
}

bool PieceSpool::Has(size_t number) const { return ExtentOf(number).size > 0; }

Result<Bytes> PieceSpool::Get(size_t number) const {
  const Extent extent = ExtentOf(number);
  Bytes sealed(extent.size);
  ATREST_TRY(file_->ReadAt(extent.offset, sealed).status());
  auto piece = Opener(key_).Open(sealed);
  if (!piece) return Status(Code::kIo, "a temporary file in TMPDIR is damaged");
  return std::move(*piece);
}

}  // namespace atrest::stores::archive
