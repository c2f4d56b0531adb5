#include "harness/drivers/process/listener.h"

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace atrest::driver {
namespace {

constexpr int kHexadecimal = 16;

std::string ProcPathOf(pid_t pid, const char* name) {
  return "/proc/" + std::to_string(pid) + "/" + name;
}

std::vector<std::string> ColumnsOf(const std::string& line) {
  std::istringstream words(line);
  return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

struct ProcessStat {
  pid_t parent = 0;
  pid_t group = 0;
  uint64_t start_time = 0;
  uint64_t caught_signals = 0;
};

// Returns nullopt for a process that has ended. proc(5) describes the fields.
std::optional<ProcessStat> ReadProcessStat(pid_t pid) {
  // These are counted from the state, which follows the program's name.
  enum Field { kState = 0, kParent = 1, kGroup = 2, kThreads = 17, kStartTime = 19, kCaught = 31 };
  std::string line;
  std::getline(std::ifstream(ProcPathOf(pid, "stat")), line);
  const auto fields = ColumnsOf(line.substr(line.rfind(')') + 1));
  // The first thread of a process may be a zombie while the others still run.
  if (fields.size() <= kCaught || (fields[kState] == "Z" && fields[kThreads] == "1"))
    return std::nullopt;
  const auto number = [&](Field field) {
    return std::strtoull(fields[field].c_str(), nullptr, 10);
  };
  return ProcessStat{static_cast<pid_t>(number(kParent)), static_cast<pid_t>(number(kGroup)),
                     number(kStartTime), number(kCaught)};
}

// Returns the names that the sockets have in /proc/PID/fd.
std::set<std::string> SocketsListeningOn(uint16_t port) {
  enum Column { kAddress = 1, kState = 3, kInode = 9 };
  std::set<std::string> sockets;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    std::string line;
    std::getline(file, line);
    while (std::getline(file, line)) {
      const auto columns = ColumnsOf(line);
      // The kernel lists all listening sockets first.
      if (columns.size() <= kInode || columns[kState] != "0A") break;
      const char* const digits = columns[kAddress].c_str() + columns[kAddress].find(':') + 1;
      if (std::strtoul(digits, nullptr, kHexadecimal) == port)
        sockets.insert("socket:[" + columns[kInode] + "]");
    }
    if (!sockets.empty()) break;
  }
  return sockets;
}

// Returns nullopt if we may not see the descriptors of the process, or if it is ending.
std::optional<bool> HoldsAnyOf(pid_t pid, const std::set<std::string>& sockets) {
  std::error_code error;
  std::filesystem::directory_iterator entry(ProcPathOf(pid, "fd"), error);
  if (entry == std::filesystem::directory_iterator()) return std::nullopt;
  for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
    std::error_code unread;
    if (sockets.contains(std::filesystem::read_symlink(entry->path(), unread))) return true;
    if (unread == std::errc::permission_denied) return std::nullopt;
  }
  return error ? std::nullopt : std::optional(false);
}

// Includes the members of the child's process group whose parent has ended.
std::map<pid_t, ProcessStat> DescendantsOf(pid_t child) {
  std::map<pid_t, ProcessStat> others;
  std::error_code error;
  std::filesystem::directory_iterator entry("/proc", error);
  for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
    const pid_t pid =
        static_cast<pid_t>(std::strtol(entry->path().filename().c_str(), nullptr, 10));
    const auto stat = pid > 0 && pid != child ? ReadProcessStat(pid) : std::nullopt;
    if (stat) others[pid] = *stat;
  }
  std::map<pid_t, ProcessStat> found;
  for (size_t before = 1; before != found.size();) {
    before = found.size();
    for (const auto& [pid, stat] : others) {
      if (stat.parent == child || stat.group == child || found.contains(stat.parent))
        found[pid] = stat;
    }
  }
  return found;
}

}  // namespace

ProcessHandle::ProcessHandle(pid_t pid) {
  const auto stat = ReadProcessStat(pid);
  if (!stat) return;
  pid_ = pid;
  start_time_ = stat->start_time;
}

bool ProcessHandle::Runs() const {
  const auto stat = pid_ > 0 ? ReadProcessStat(pid_) : std::nullopt;
  return stat && stat->start_time == start_time_;
}

bool ProcessHandle::Catches(int signal) const {
  const auto stat = Runs() ? ReadProcessStat(pid_) : std::nullopt;
  return stat && (stat->caught_signals >> (signal - 1) & 1) != 0;
}

void ProcessHandle::Signal(int signal) const {
  if (Runs()) ::kill(pid_, signal);
}

Listener FindListener(uint16_t port, pid_t child) {
  const std::set<std::string> sockets = SocketsListeningOn(port);
  if (sockets.empty()) return {};
  if (HoldsAnyOf(child, sockets).value_or(false)) return {Listener::Owner::kChild};
  const auto descendants = DescendantsOf(child);
  for (const auto& [pid, stat] : descendants) {
    if (HoldsAnyOf(pid, sockets).value_or(false))
      return {Listener::Owner::kDescendant, ProcessHandle(pid), stat.group != child};
  }
  // A program with file capabilities hides its descriptors, and any program may just have ended.
  const bool is_unknown = (descendants.empty() && !HoldsAnyOf(child, sockets).has_value()) ||
                          SocketsListeningOn(port).empty();
  return {is_unknown ? Listener::Owner::kUnknown : Listener::Owner::kOther};
}

}  // namespace atrest::driver
