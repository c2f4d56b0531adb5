#include "harness/drivers/process/orphans.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>

namespace atrest::runner {
namespace {

constexpr int kLookEveryMs = 10;
constexpr int kLooksMax = 200;

// The parent in a line of /proc/PID/stat: behind the command's name, which may hold anything.
pid_t ParentIn(const std::string& stat) {
  const size_t name_end = stat.rfind(") ");
  if (name_end == std::string::npos || name_end + 4 >= stat.size()) return 0;
  return static_cast<pid_t>(std::strtol(stat.c_str() + name_end + 4, nullptr, 10));
}

std::set<pid_t> ChildrenOf(pid_t parent) {
  std::set<pid_t> children;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    const std::string name = entry.path().filename().string();
    if (std::isdigit(static_cast<unsigned char>(name[0])) == 0) continue;
    std::string stat;
    std::getline(std::ifstream(entry.path() / "stat"), stat);
    if (ParentIn(stat) == parent)
      children.insert(static_cast<pid_t>(std::strtol(name.c_str(), nullptr, 10)));
  }
  return children;
}

}  // namespace

Orphans::Orphans() : before_(ChildrenOf(::getpid())) {
  ::prctl(PR_GET_CHILD_SUBREAPER, &was_reaper_);
}

Orphans::~Orphans() { ::prctl(PR_SET_CHILD_SUBREAPER, was_reaper_); }

void Orphans::Adopt() { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

void Orphans::End() const {
  for (int looks = 0; looks < 2 * kLooksMax; ++looks) {
    std::set<pid_t> left;
    std::ranges::set_difference(ChildrenOf(::getpid()), before_, std::inserter(left, left.end()));
    if (left.empty()) return;
    for (const pid_t pid : left) {
      // What belongs to a killed worker is killed by its guardian, unless that has gone as well.
      if (looks >= kLooksMax) ::kill(pid, SIGKILL);
      ::waitpid(pid, nullptr, WNOHANG);
    }
    ::poll(nullptr, 0, kLookEveryMs);
  }
}

}  // namespace atrest::runner
