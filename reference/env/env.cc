#include "reference/env/env.h"

#include "reference/base/assign.h"

namespace atrest::env {

Status File::AppendPieces(std::span<const ByteView> pieces) {
  Bytes whole;
  for (const ByteView piece : pieces) atrest::Append(whole, piece);
  return Append(whole);
}

Result<Bytes> ReadWhole(FileSystem& files, const std::string& path, uint64_t limit) {
  ATREST_ASSIGN(auto file, files.Open(path, FileSystem::Mode::kRead));
  ATREST_ASSIGN(const auto size, file->Size());
  if (size > limit) {
    return Status(Code::kCorrupt, "read " + path + ": " + std::to_string(size) +
                                      " bytes are more than the limit of " + std::to_string(limit));
  }
  Bytes bytes(static_cast<size_t>(size));
  ATREST_ASSIGN(const auto count, file->ReadAt(0, bytes));
  bytes.resize(count);
  return bytes;
}

Status WriteWhole(FileSystem& files, const std::string& path, ByteView bytes) {
  ATREST_ASSIGN(auto file, files.Open(path, FileSystem::Mode::kCreate));
  ATREST_TRY(file->Truncate(0));
  return file->Append(bytes);
}

Status ReplaceWhole(FileSystem& files, const std::string& path, ByteView bytes) {
  constexpr int kNamesMax = 100;
  std::string made = path + ".new";
  // Somebody may have made one by hand.
  for (int next = 2; files.Exists(made) && next <= kNamesMax; ++next) {
    made = path + ".new" + std::to_string(next);
  }
  auto file = files.Open(made, FileSystem::Mode::kCreateExclusive);
  // A directory that takes no new names may hold a file that can be written.
  if (!file.ok()) return WriteWhole(files, path, bytes);
  Status written = file.value()->Append(bytes);
  if (written.ok()) written = file.value()->Sync();
  file.value().reset();
  if (written.ok() && files.Rename(made, path).ok()) return {};
  (void)files.Remove(made);
  // A file that is mounted by itself cannot be replaced, but has room: as much was just written.
  return written.ok() ? WriteWhole(files, path, bytes) : written;
}

}  // namespace atrest::env
