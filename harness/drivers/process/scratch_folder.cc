#include "harness/drivers/process/scratch_folder.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/base/machine.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/open_descriptors.h"
#include "harness/drivers/process/temporary_folder.h"

namespace atrest::driver {
namespace {

constexpr int kTriesMax = 200;
constexpr useconds_t kBetweenTries = 50'000;
constexpr int kBetweenLooksMs = 10;
constexpr char kTmpfs[] = "/dev/shm";
constexpr uint64_t kTmpfsBytesMin = uint64_t{2} << 30;  // docs/reference/limits.md gives it.

std::string folder_on_tmpfs;  // "" for none.

bool HasTmpfsRoom() {
  return FreeBytesAt(kTmpfs).value_or(0) >= kTmpfsBytesMin &&
         Machine::Own().LoadAt(0).free_bytes >= kTmpfsBytesMin;
}

// A server may use direct I/O, which a tmpfs refuses before Linux 6.6.
bool IsTmpfsLikeDisk() {
  const int file = ::open(kTmpfs, O_TMPFILE | O_WRONLY | O_DIRECT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  return file >= 0 && ::close(file) == 0;
}

// What is being killed may still write for a moment.
void RemoveFolder(const std::string& path) {
  std::error_code error;
  for (int tries = 0; tries < kTriesMax; ++tries) {
    std::filesystem::remove_all(path, error);
    if (!std::filesystem::exists(path, error)) return;
    ::usleep(kBetweenTries);
  }
}

void Remove(const std::vector<std::string>& paths) { std::ranges::for_each(paths, RemoveFolder); }

// Nobody who reads what atrest writes may wait for this process as well.
void CloseAllBut(int kept) {
  for (const int file : OpenDescriptors()) {
    if (file != kept) ::close(file);
  }
}

// ALIVE is at its end when this process and all its forks have gone.
[[noreturn]] void RemoveBehind(const std::vector<std::string>& paths, int alive) {
  ::setsid();
  ::prctl(PR_SET_NAME, "atrest-cleaner");
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE}) ::signal(signal, SIG_IGN);
  CloseAllBut(alive);
  // A disk may be full for only a part of a step, and the other processes look only between steps.
  pollfd end{alive, POLLIN, 0};
  while (::poll(&end, 1, kBetweenLooksMs) == 0) (void)DiskShortage();
  char byte;
  while (::read(alive, &byte, 1) < 0 && errno == EINTR) {
  }
  Remove(paths);
  std::_Exit(0);
}

// By a process between us, which ends at once: nobody here waits for the cleaner as for a child.
bool StartCleaner(const std::vector<std::string>& paths, int alive) {
  const pid_t between = ::fork();
  if (between == 0) {
    const pid_t cleaner = ::fork();
    if (cleaner == 0) RemoveBehind(paths, alive);
    std::_Exit(cleaner > 0 ? 0 : 1);
  }
  int how = 0;
  return between > 0 && ::waitpid(between, &how, 0) == between && how == 0;
}

}  // namespace

ScratchFolder::ScratchFolder() {
  const auto made = MakeTemporaryFolder();
  if (!made.ok()) return;
  paths_ = {made.value()};
  if (std::getenv("TMPDIR") == nullptr && HasTmpfsRoom() && IsTmpfsLikeDisk()) {
    if (const auto second = MakeTemporaryFolder(kTmpfs); second.ok())
      paths_.push_back(second.value());
  }
  int ends[2];
  const bool has_pipe = ::pipe2(ends, O_CLOEXEC) == 0;
  const bool has_cleaner = has_pipe && StartCleaner(paths_, ends[0]);
  if (has_pipe) ::close(ends[0]);
  if (!has_cleaner) {
    Remove(std::exchange(paths_, {}));
    return;
  }
  // Our end of the pipe stays open as long as this process lives.
  ::setenv("TMPDIR", paths_.front().c_str(), 1);
  if (paths_.size() > 1) folder_on_tmpfs = paths_.back();
}

ScratchFolder::~ScratchFolder() {
  folder_on_tmpfs.clear();
  Remove(paths_);
}

std::string ScratchParent(bool may_use_tmpfs) {
  const bool uses_tmpfs = may_use_tmpfs && !folder_on_tmpfs.empty() && HasTmpfsRoom() &&
                          WatchDisk(folder_on_tmpfs).ok();
  return uses_tmpfs ? folder_on_tmpfs : TemporaryParent();
}

}  // namespace atrest::driver
