#include "harness/drivers/process/disk_watch.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <new>
#include <string_view>

#include "harness/drivers/process/absolute_path.h"

namespace atrest::driver {
namespace {

// No server is started on a disk that has less. docs/reference/limits.md gives these numbers.
constexpr uint64_t kStartingBytesMin = uint64_t{32} << 20;
constexpr uint64_t kStartingInodesMin = 4'000;
constexpr uint64_t kBytesPerJob = uint64_t{20} << 20;
constexpr uint64_t kInodesPerJob = 3'000;
// A write can fail before the last block is gone, and a server may then remove what it has written.
constexpr uint64_t kRunningBytesMin = uint64_t{1} << 20;
constexpr uint64_t kRunningInodesMin = 16;
constexpr off_t kProbedBytes = 64 << 10;
constexpr size_t kDisksMax = 16;

struct WatchedDisk {
  std::atomic<bool> is_ready;
  dev_t device;
  std::array<char, PATH_MAX> path;  // A directory on it.
};

// It has no lock, because a process may be killed at any moment.
struct WatchedDisks {
  std::atomic<size_t> count;
  std::array<WatchedDisk, kDisksMax> disks;
  // Each writer has a slot of its own, so that nobody has to wait for an unfinished message.
  std::atomic<size_t> messages_begun;
  std::array<std::array<char, size_t{2} * PATH_MAX>, kDisksMax> messages;
  std::atomic<const char*> shortage;  // The first of the messages that was finished.
};

WatchedDisks* watched_disks = nullptr;

struct DiskPlace {
  std::string path;
  dev_t device = 0;
};

DiskPlace NearestExisting(const std::string& path) {
  std::filesystem::path at = AsAbsolutePath(path);
  struct stat info{};
  while (::stat(at.c_str(), &info) != 0 && at.has_relative_path()) at = at.parent_path();
  return {at, info.st_dev};
}

template <typename Visit>
void ForEachWatchedDisk(const Visit& visit) {
  if (watched_disks == nullptr) return;
  for (size_t i = 0; i < std::min(watched_disks->count.load(), kDisksMax); ++i) {
    if (watched_disks->disks.at(i).is_ready) visit(watched_disks->disks.at(i));
  }
}

// A file system without a limit reports no blocks or no inodes at all.
void CheckRoom(const std::string& path, uint64_t bytes_min, uint64_t inodes_min, bool is_start) {
  struct statvfs info{};
  if (::statvfs(path.c_str(), &info) != 0) return;
  const uint64_t bytes = uint64_t{info.f_bavail} * info.f_frsize;
  const auto note = [&](const std::string& free, const std::string& needed) {
    NoteDiskShortage(path, is_start ? "has " + free + " free, and a run needs at least " + needed
                                    : "has filled up, with " + free + " free");
  };
  if (info.f_blocks != 0 && bytes < bytes_min) {
    note(SizeOfSpace(bytes), SizeOfSpace(bytes_min));
  } else if (info.f_files != 0 && info.f_favail < inodes_min) {
    note(std::to_string(info.f_favail) + " inodes", std::to_string(inodes_min));
  }
}

// Returns the errno of a small write to a file that does not last, or 0.
int TryWrite(const std::string& directory) {
  int file = ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0 && errno == EOPNOTSUPP) {
    std::string path = directory + "/.atrest-XXXXXX";
    file = ::mkostemp(path.data(), O_CLOEXEC);
    if (file >= 0) ::unlink(path.c_str());
  }
  if (file < 0) return errno;
  const int error = ::posix_fallocate(file, 0, kProbedBytes);
  // A network file system may report the failure only now.
  return ::close(file) != 0 && error == 0 ? errno : error;
}

// Leaves out the temporary folders that atrest has made.
std::string AsUserKnowsIt(const std::string& directory) {
  constexpr std::string_view kOwn = "/atrest-";
  constexpr size_t kRandomLetters = 6;
  const std::string path = directory + "/";
  for (size_t at = 0; (at = path.find(kOwn, at)) != std::string::npos; ++at) {
    if (path.find('/', at + 1) == at + kOwn.size() + kRandomLetters)
      return path.substr(0, std::max<size_t>(at, 1));
  }
  return directory;
}

Status KeptShortage() {
  const char* const message = watched_disks == nullptr ? nullptr : watched_disks->shortage.load();
  return message == nullptr ? Status() : Status(Code::kIo, message);
}

}  // namespace

void StartDiskWatch() {
  void* const memory = ::mmap(nullptr, sizeof(WatchedDisks), PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  watched_disks = memory == MAP_FAILED ? nullptr : new (memory) WatchedDisks();
}

Status WatchDisk(const std::string& directory) {
  if (watched_disks == nullptr) return {};
  const DiskPlace place = NearestExisting(directory);
  bool is_known = false;
  ForEachWatchedDisk([&](const WatchedDisk& disk) { is_known |= disk.device == place.device; });
  if (is_known) return DiskShortage();
  CheckRoom(place.path, kStartingBytesMin, kStartingInodesMin, /*is_start=*/true);
  struct rlimit limit{};
  if (::getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur < kStartingBytesMin) {
    NoteDiskShortage(place.path, "takes no file above " + SizeOfSpace(limit.rlim_cur) +
                                     " from this process (ulimit -f)");
  }
  ATREST_TRY(KeptShortage());
  if (const size_t index = watched_disks->count++; index < kDisksMax) {
    WatchedDisk& disk = watched_disks->disks.at(index);
    disk.device = place.device;
    place.path.copy(disk.path.data(), disk.path.size() - 1);
    disk.is_ready = true;
  }
  return ProbeDisks();
}

Status DiskShortage() {
  ATREST_TRY(KeptShortage());
  ForEachWatchedDisk([](const WatchedDisk& disk) {
    CheckRoom(NearestExisting(disk.path.data()).path, kRunningBytesMin, kRunningInodesMin,
              /*is_start=*/false);
  });
  return KeptShortage();
}

Status ProbeDisks() {
  ATREST_TRY(DiskShortage());
  ForEachWatchedDisk([](const WatchedDisk& disk) {
    const std::string path = NearestExisting(disk.path.data()).path;
    NoteFileError(path, TryWrite(path));
  });
  return KeptShortage();
}

uint64_t JobsWithRoom(uint64_t wanted) {
  uint64_t jobs = wanted;
  ForEachWatchedDisk([&](const WatchedDisk& disk) {
    struct statvfs info{};
    if (::statvfs(NearestExisting(disk.path.data()).path.c_str(), &info) != 0) return;
    if (info.f_blocks != 0)
      jobs = std::min(jobs, uint64_t{info.f_bavail} * info.f_frsize / kBytesPerJob);
    if (info.f_files != 0) jobs = std::min(jobs, uint64_t{info.f_favail} / kInodesPerJob);
  });
  return std::max(jobs, std::min<uint64_t>(wanted, 1));
}

void NoteFileError(const std::string& path, int error) {
  if (error != ENOSPC && error != EDQUOT) return;
  const dev_t device = NearestExisting(path).device;
  ForEachWatchedDisk([&](const WatchedDisk& disk) {
    if (disk.device != device) return;
    NoteDiskShortage(disk.path.data(),
                     error == ENOSPC ? "has had no room for a write" : "has reached your quota");
  });
}

void NoteDiskShortage(const std::string& directory, const std::string& problem) {
  if (watched_disks == nullptr) return;
  const size_t index = watched_disks->messages_begun++;
  if (index >= kDisksMax) return;
  auto& slot = watched_disks->messages.at(index);
  ("inconclusive: the disk of " + AsUserKnowsIt(directory) + " " + problem +
   ". Make room there, or give TMPDIR and --keep a larger disk (docs/reference/limits.md)")
      .copy(slot.data(), slot.size() - 1);
  const char* none = nullptr;
  watched_disks->shortage.compare_exchange_strong(none, slot.data());
}

std::optional<uint64_t> FreeBytesAt(const std::string& path) {
  struct statvfs info{};
  if (::statvfs(NearestExisting(path).path.c_str(), &info) != 0) return std::nullopt;
  return uint64_t{info.f_bavail} * info.f_frsize;
}

std::string SizeOfSpace(uint64_t bytes) {
  constexpr uint64_t kMebibyte = uint64_t{1} << 20;
  if (bytes < kMebibyte) return std::to_string(bytes >> 10) + " KiB";
  const uint64_t tenths = bytes % kMebibyte * 10 / kMebibyte;
  return std::to_string(bytes / kMebibyte) + (tenths == 0 ? "" : "." + std::to_string(tenths)) +
         " MiB";
}

}  // namespace atrest::driver
