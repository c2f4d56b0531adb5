#include "harness/drivers/process/tracee.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <utility>

#include "harness/drivers/process/descriptor.h"

namespace atrest::driver {
namespace {

// Paths that mean something else in each process, and what they are below its folder in /proc.
constexpr std::pair<std::string_view, std::string_view> kOwnPaths[] = {
    {"/proc/self/", "/"},     {"/proc/thread-self/", "/"}, {"/dev/fd/", "/fd/"},
    {"/dev/stdout", "/fd/1"}, {"/dev/stderr", "/fd/2"},
};

}  // namespace

iovec Tracee::Piece(uint64_t address, uint64_t size) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is one of another process.
  return {reinterpret_cast<void*>(address), static_cast<size_t>(size)};
}

std::string Tracee::Read(const std::vector<iovec>& pieces, size_t limit) const {
  size_t size = 0;
  for (const iovec& piece : pieces) size += std::min(piece.iov_len, limit - size);
  std::string bytes(size, '\0');
  const iovec local{bytes.data(), size};
  const ssize_t count = ::process_vm_readv(thread_, &local, 1, pieces.data(), pieces.size(), 0);
  bytes.resize(static_cast<size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

std::string Tracee::Read(uint64_t address, size_t size) const {
  return Read(std::vector{Piece(address, size)}, size);
}

std::string Tracee::ReadText(uint64_t address) const {
  // The text may end just before a page that is not mapped, so no read crosses a page.
  constexpr size_t kChunkBytes = 512;
  std::string text;
  while (text.size() < PATH_MAX) {
    const uint64_t next = address + text.size();
    const std::string chunk = Read(next, kChunkBytes - next % kChunkBytes);
    const size_t end = chunk.find('\0');
    text.append(chunk, 0, end);
    if (chunk.empty() || end != std::string::npos) break;
  }
  return text;
}

std::optional<uint64_t> Tracee::ReadNumber(uint64_t address) const {
  uint64_t number = 0;
  const std::string bytes = Read(address, sizeof number);
  if (bytes.size() != sizeof number) return std::nullopt;
  std::memcpy(&number, bytes.data(), sizeof number);
  return number;
}

std::vector<iovec> Tracee::ReadPieces(uint64_t address, uint64_t count) const {
  if (count > IOV_MAX) return {};
  const std::string bytes = Read(address, count * sizeof(iovec));
  std::vector<iovec> pieces(bytes.size() / sizeof(iovec));
  if (!pieces.empty()) std::memcpy(pieces.data(), bytes.data(), pieces.size() * sizeof(iovec));
  return pieces;
}

std::string Tracee::HandleOf(uint64_t descriptor) const {
  return root_ + "/fd/" + std::to_string(static_cast<int32_t>(descriptor));
}

std::string Tracee::HandleOf(uint64_t directory, uint64_t address) const {
  const std::string path = ReadText(address);
  for (const auto& [own, below] : kOwnPaths) {
    if (path.starts_with(own)) return root_ + std::string(below) + path.substr(own.size());
  }
  if (path.starts_with('/')) return root_ + "/root" + path;
  const std::string base =
      static_cast<int32_t>(directory) == AT_FDCWD ? root_ + "/cwd" : HandleOf(directory);
  return path.empty() ? base : base + "/" + path;
}

std::optional<Tracee::OpenFile> Tracee::OpenFileOf(uint64_t descriptor) const {
  constexpr size_t kFirstLinesBytes = 64;
  constexpr std::string_view kPosition = "pos:";
  constexpr std::string_view kFlags = "flags:";
  const std::string text = ReadFile(
      root_ + "/fdinfo/" + std::to_string(static_cast<int32_t>(descriptor)), 0, kFirstLinesBytes);
  const size_t flags = text.find(kFlags);
  if (!text.starts_with(kPosition) || flags == std::string::npos) return std::nullopt;
  return OpenFile{std::strtoull(&text[kPosition.size()], nullptr, 10),
                  std::strtoull(&text[flags + kFlags.size()], nullptr, 8)};
}

std::optional<Tracee::FileStatus> Tracee::StatusOf(const std::string& handle, bool follow_link) {
  constexpr uint64_t kNsPerSecond = 1'000'000'000;
  constexpr unsigned kWanted = STATX_TYPE | STATX_INO | STATX_NLINK | STATX_SIZE | STATX_BTIME;
  struct statx found{};
  const int flags = follow_link ? 0 : AT_SYMLINK_NOFOLLOW;
  if (::statx(AT_FDCWD, handle.c_str(), flags, kWanted, &found) != 0) return std::nullopt;
  FileStatus status;
  status.inode.device = uint64_t{found.stx_dev_major} << 32 | found.stx_dev_minor;
  status.inode.number = found.stx_ino;
  if ((found.stx_mask & STATX_BTIME) != 0) {
    status.inode.birth_ns =
        static_cast<uint64_t>(found.stx_btime.tv_sec) * kNsPerSecond + found.stx_btime.tv_nsec;
  }
  status.size = found.stx_size;
  status.is_regular = S_ISREG(found.stx_mode);
  status.is_directory = S_ISDIR(found.stx_mode);
  status.is_unlinked = found.stx_nlink == 0;
  return status;
}

std::string Tracee::PathBehind(const std::string& handle) {
  constexpr std::string_view kDeleted = " (deleted)";
  const descriptor::Fd file(::open(handle.c_str(), O_PATH | O_CLOEXEC));
  if (file.get() < 0) return "";
  const std::string link = "/proc/thread-self/fd/" + std::to_string(file.get());
  std::array<char, PATH_MAX> buffer;
  const ssize_t size = ::readlink(link.c_str(), buffer.data(), buffer.size());
  std::string_view path(buffer.data(), static_cast<size_t>(std::max<ssize_t>(size, 0)));
  if (path.ends_with(kDeleted)) path.remove_suffix(kDeleted.size());
  return std::string(path);
}

std::string Tracee::PathOfEntry(std::string handle) {
  while (handle.ends_with('/')) handle.pop_back();
  const size_t slash = handle.rfind('/');
  const std::string parent = PathBehind(handle.substr(0, slash));
  if (parent.empty()) return "";
  return (parent == "/" ? "" : parent) + handle.substr(slash);
}

std::string Tracee::ReadFile(const std::string& handle, uint64_t offset, size_t size) {
  const descriptor::Fd file(::open(handle.c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(size, '\0');
  const ssize_t count = ::pread(file.get(), bytes.data(), size, static_cast<off_t>(offset));
  bytes.resize(static_cast<size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

}  // namespace atrest::driver
