#include "reference/env/env.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::env {

Status File::AppendPieces(std::span<const ByteView> pieces) {
  Bytes whole;
  for (const ByteView piece : pieces) atrest::Append(whole, piece);
  return Append(whole);
}

Result<Bytes> File::ReadUpTo(uint64_t count) {
  ATREST_ASSIGN(const auto size, Size());
  Bytes bytes(static_cast<size_t>(std::min(size, count)));
  ATREST_ASSIGN(const auto read, ReadAt(0, bytes));
  bytes.resize(read);
  return bytes;
}

Result<Bytes> ReadWhole(FileSystem& files, const std::string& path, uint64_t limit) {
  ATREST_ASSIGN(auto file, files.Open(path, FileSystem::Mode::kRead));
  ATREST_ASSIGN(const auto size, file->Size());
  if (size <= limit) {
    auto bytes = file->ReadUpTo(limit + (limit < UINT64_MAX ? 1 : 0));
    if (!bytes.ok() || bytes.value().size() <= limit) return bytes;
  }
  return Status(Code::kCorrupt, "read " + path + ": it is larger than the limit of " +
                                    std::to_string(limit) + " bytes");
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
