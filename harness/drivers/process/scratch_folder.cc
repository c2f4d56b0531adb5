#include "harness/drivers/process/scratch_folder.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <vector>

#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/open_descriptors.h"
#include "harness/drivers/process/temporary_folder.h"

namespace atrest::cli {
namespace {

constexpr int kTriesMax = 200;
constexpr useconds_t kBetweenTries = 50'000;
constexpr int kBetweenLooksMs = 10;

// What is being killed may still write for a moment.
void Remove(const std::string& path) {
  std::error_code error;
  for (int tries = 0; tries < kTriesMax; ++tries) {
    std::filesystem::remove_all(path, error);
    if (!std::filesystem::exists(path, error)) return;
    ::usleep(kBetweenTries);
  }
}

// Nobody who reads what atrest writes may wait for this process as well.
void CloseAllBut(int kept) {
  for (const int file : driver::OpenDescriptors()) {
    if (file != kept) ::close(file);
  }
}

// ALIVE is at its end when this process and all its forks have gone.
[[noreturn]] void RemoveBehind(const std::string& path, int alive) {
  ::setsid();
  ::prctl(PR_SET_NAME, "atrest-cleaner");
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE}) ::signal(signal, SIG_IGN);
  CloseAllBut(alive);
  // A disk may be full for only a part of a step, and the other processes look only between steps.
  pollfd end{alive, POLLIN, 0};
  while (::poll(&end, 1, kBetweenLooksMs) == 0) (void)driver::DiskShortage();
  char byte;
  while (::read(alive, &byte, 1) < 0 && errno == EINTR) {
  }
  Remove(path);
  std::_Exit(0);
}

// By a process between us, which ends at once: nobody here waits for the cleaner as for a child.
bool StartCleaner(const std::string& path, int alive) {
  const pid_t between = ::fork();
  if (between == 0) {
    const pid_t cleaner = ::fork();
    if (cleaner == 0) RemoveBehind(path, alive);
    std::_Exit(cleaner > 0 ? 0 : 1);
  }
  int how = 0;
  return between > 0 && ::waitpid(between, &how, 0) == between && how == 0;
}

}  // namespace

ScratchFolder::ScratchFolder() {
  const auto made = driver::MakeTemporaryFolder();
  if (!made.ok()) return;
  const std::string& path = made.value();
  int ends[2];
  const bool has_pipe = ::pipe2(ends, O_CLOEXEC) == 0;
  const bool has_cleaner = has_pipe && StartCleaner(path, ends[0]);
  if (has_pipe) ::close(ends[0]);
  if (!has_cleaner) {
    Remove(path);
    return;
  }
  // Our end of the pipe stays open as long as this process lives.
  path_ = path;
  ::setenv("TMPDIR", path_.c_str(), 1);
}

ScratchFolder::~ScratchFolder() {
  if (!path_.empty()) Remove(path_);
}

}  // namespace atrest::cli
