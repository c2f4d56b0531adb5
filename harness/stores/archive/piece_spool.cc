#include "harness/stores/archive/piece_spool.h"

#include <cstdlib>
#include <string>
#include <utility>

#include "harness/stores/encode.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::archive {

Status PieceSpool::Add(Bytes piece) {
  if (file_ != nullptr || piece.size() > room_) {
    return Write(piece).WithPrefix(
        "a large compressed archive needs a temporary file of about its own size in TMPDIR: ");
  }
  room_ -= piece.size();
  held_.push_back(std::move(piece));
  return {};
}

Status PieceSpool::Write(ByteView piece) {
  if (file_ == nullptr) {
    const char* given = std::getenv("TMPDIR");
    env::PosixFileSystem disk;
    env::SystemEntropy().Fill(key_);
    std::string path;
    ATREST_ASSIGN(file_, disk.CreateTemporary(given != nullptr && *given != '\0' ? given : "/tmp",
                                              "atrest-archive-", &path));
    ATREST_TRY(disk.Remove(path));
  }
  const Bytes sealed = Sealed(Cipher::kAes, key_, Nonce(0, writes_++), piece);
  ATREST_TRY(file_->WriteAt(bounds_.back(), sealed));
  bounds_.push_back(bounds_.back() + sealed.size());
  return {};
}

Result<Bytes> PieceSpool::Get(size_t number) const {
  if (number < held_.size()) return held_[number];
  number -= held_.size();
  Bytes sealed(bounds_[number + 1] - bounds_[number]);
  ATREST_TRY(file_->ReadAt(bounds_[number], sealed).status());
  auto piece = Opener(key_).Open(sealed);
  if (!piece) return Status(Code::kIo, "a temporary file in TMPDIR is damaged");
  return std::move(*piece);
}

}  // namespace atrest::stores::archive
