#include "harness/drivers/database/data_image.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "harness/drivers/process/descriptor.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/process_guardian.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

constexpr size_t kImageBlockBytes = 4096;
constexpr size_t kImageChunkBytes = 32 * kImageBlockBytes;
constexpr uint64_t kImageFileMax = uint64_t{1} << 30;
// This leaves room for the folder's name and the socket's in the 107 bytes of a socket address.
constexpr size_t kDatabaseParentMax = 70;
// Copies get this modification time, so that any write shows however coarse the clock is.
constexpr time_t kCopiedAt = 1'000'000'000;

// The path also becomes part of a data source, where it is not quoted.
bool IsFitForDatabase(const std::string& parent) {
  constexpr char kPlain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/._-";
  if (!parent.starts_with('/') || parent.size() > kDatabaseParentMax ||
      parent.find_first_not_of(kPlain) != std::string::npos)
    return false;
  std::error_code error;
  std::filesystem::path at = std::filesystem::canonical(parent, error);
  for (; ::geteuid() == 0 && at.has_relative_path(); at = at.parent_path()) {
    struct stat info{};
    if (::stat(at.c_str(), &info) != 0 || (info.st_mode & S_IXOTH) == 0) return false;
  }
  return !error;
}

std::string DatabaseParent() {
  const std::string given = TemporaryParent();
  if (IsFitForDatabase(given)) return given;
  // TMPDIR may be our own scratch folder, which is private, inside the one that the user chose.
  const size_t last = given.rfind("/atrest-");
  return last != std::string::npos && IsFitForDatabase(given.substr(0, last))
             ? given.substr(0, last)
             : "/tmp";
}

Status ChangeOwner(const std::string& path, const std::optional<FileOwner>& owner) {
  if (!owner || ::lchown(path.c_str(), owner->user, owner->group) == 0) return {};
  return descriptor::ErrnoStatus(path);
}

bool IsZeroBlock(ByteView block) {
  static constexpr std::array<uint8_t, kImageBlockBytes> kZeros = {};
  return std::memcmp(block.data(), kZeros.data(), block.size()) == 0;
}

ByteView BlockAt(ByteView bytes, size_t at) {
  return bytes.subspan(std::min(at, bytes.size()))
      .first(std::min(kImageBlockBytes, bytes.size() - std::min(at, bytes.size())));
}

// Blocks of zeros become holes.
Status WriteImageFile(const std::string& path, ByteView bytes,
                      const std::optional<FileOwner>& owner) {
  const descriptor::Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0) return descriptor::ErrnoStatus(path);
  for (size_t begin = 0; begin < bytes.size();) {
    size_t end = begin;
    while (end < bytes.size() && !IsZeroBlock(BlockAt(bytes, end))) end += kImageBlockBytes;
    end = std::min(end, bytes.size());
    while (begin < end) {
      const ssize_t count =
          ::pwrite(file.get(), &bytes[begin], end - begin, static_cast<off_t>(begin));
      if (count <= 0) return descriptor::ErrnoStatus(path);
      begin += static_cast<size_t>(count);
    }
    begin += kImageBlockBytes;
  }
  const std::array<timespec, 2> times = {{{kCopiedAt, 0}, {kCopiedAt, 0}}};
  if (::ftruncate(file.get(), static_cast<off_t>(bytes.size())) != 0 ||
      (owner && ::fchown(file.get(), owner->user, owner->group) != 0) ||
      ::futimens(file.get(), times.data()) != 0)
    return descriptor::ErrnoStatus(path);
  return {};
}

// A file that the server has removed meanwhile has no blocks.
Result<Bytes> WrittenBlocks(const std::string& path, ByteView original) {
  Bytes written;
  struct stat info{};
  if (::lstat(path.c_str(), &info) != 0 || info.st_mtime == kCopiedAt) return written;
  const descriptor::Fd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (file.get() < 0 && errno == ENOENT) return written;
  std::array<uint8_t, kImageChunkBytes> buffer;
  for (size_t offset = 0; offset < static_cast<size_t>(info.st_size);) {
    const ssize_t count = ::read(file.get(), buffer.data(), buffer.size());
    if (count < 0) return descriptor::ErrnoStatus(path);
    if (count == 0) break;
    const ByteView chunk(buffer.data(), static_cast<size_t>(count));
    for (size_t at = 0; at < chunk.size(); at += kImageBlockBytes) {
      const ByteView block = BlockAt(chunk, at);
      const ByteView before = BlockAt(original, offset + at);
      const bool is_unchanged = before.size() == block.size() &&
                                std::memcmp(before.data(), block.data(), block.size()) == 0;
      if (!is_unchanged && !IsZeroBlock(block)) atrest::Append(written, block);
    }
    offset += chunk.size();
  }
  return written;
}

}  // namespace

Result<DatabaseFolder> DatabaseFolder::Make() {
  ATREST_TRY(StartGuardian());
  ATREST_TRY(WatchDisk(DatabaseParent()));
  ATREST_ASSIGN(std::string path, MakeTemporaryFolder(DatabaseParent()));
  GuardFolder(path);
  return DatabaseFolder(std::move(path));
}

DatabaseFolder::~DatabaseFolder() {
  if (path_.empty()) return;
  std::error_code error;
  std::filesystem::remove_all(path_, error);
  if (!error) UnguardFolder(path_);
}

Status DatabaseFolder::GiveTo(const std::optional<FileOwner>& owner) const {
  return ChangeOwner(path_, owner);
}

Result<DataImage> DataImage::Capture(const std::string& directory,
                                     const std::string& deferred_prefix) {
  env::PosixFileSystem files;
  ATREST_ASSIGN(auto contents, env::ContentsOf(files, directory));
  DataImage image;
  image.deferred_prefix_ = deferred_prefix;
  image.directories_ = std::move(contents.directories);
  std::ranges::sort(image.directories_);
  for (const std::string& path : contents.files) {
    ATREST_ASSIGN(image.files_[path], env::ReadWhole(files, directory + "/" + path, kImageFileMax));
  }
  return image;
}

Status DataImage::Copy(const std::string& directory, Part part,
                       const std::optional<FileOwner>& owner) const {
  const auto make = [&](const std::string& path) {
    return ::mkdir(path.c_str(), 0700) == 0 ? ChangeOwner(path, owner)
                                            : descriptor::ErrnoStatus(path);
  };
  if (part == Part::kMain) {
    ATREST_TRY(make(directory));
    for (const std::string& path : directories_) ATREST_TRY(make(directory + "/" + path));
  }
  for (const auto& [path, bytes] : files_) {
    const bool is_deferred = !deferred_prefix_.empty() && path.starts_with(deferred_prefix_);
    if (is_deferred == (part == Part::kDeferred))
      ATREST_TRY(WriteImageFile(directory + "/" + path, bytes, owner));
  }
  return {};
}

Result<std::vector<WrittenFile>> DataImage::Differences(const std::string& directory) const {
  env::PosixFileSystem files;
  ATREST_ASSIGN(const auto paths, env::ListFiles(files, directory));
  std::vector<WrittenFile> written;
  for (const std::string& path : paths) {
    const auto original = files_.find(path);
    ATREST_ASSIGN(
        Bytes bytes,
        WrittenBlocks(directory + "/" + path,
                      original == files_.end() ? ByteView() : ByteView(original->second)));
    if (!bytes.empty()) written.push_back({path, std::move(bytes)});
  }
  return written;
}

}  // namespace atrest::driver
