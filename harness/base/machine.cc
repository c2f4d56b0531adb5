#include "harness/base/machine.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <limits>
#include <utility>

namespace atrest {
namespace {

// A file that has "max" or -1 in place of a limit has no number.
std::optional<int64_t> FirstNumberIn(const std::string& path) {
  int64_t number = 0;
  std::ifstream file(path);
  return file >> number && number >= 0 ? std::optional(number) : std::nullopt;
}

// For a file whose lines begin with a name and a number.
std::optional<int64_t> NumberNamed(const std::string& name, const std::string& path) {
  std::ifstream file(path);
  for (std::string word; file >> word;) {
    if (int64_t number = 0; word == name && file >> number) return number;
  }
  return std::nullopt;
}

std::vector<size_t> AllowedProcessors() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return {0};
  std::vector<size_t> numbers;
  for (size_t number = 0; number < CPU_SETSIZE; ++number) {
    if (CPU_ISSET(number, &allowed)) numbers.push_back(number);
  }
  return numbers;
}

std::vector<std::string> ControlGroupsBelow(const std::string& root) {
  std::filesystem::path group = "/";
  std::ifstream file(root + "/proc/self/cgroup");
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("0::/")) group = line.substr(line.find('/'));
  }
  std::vector<std::string> folders = {root + "/sys/fs/cgroup"};
  for (const std::filesystem::path& name : group.relative_path())
    folders.push_back(folders.back() + "/" + name.string());
  return folders;
}

}  // namespace

Machine::Machine(std::string root, std::vector<size_t> processors)
    : root_(std::move(root)),
      processors_(std::move(processors)),
      groups_(ControlGroupsBelow(root_)) {
  const auto note_quota = [&](const std::string& group, double time, double period) {
    if (time <= 0 || period <= 0 || (quota_ && *quota_ <= time / period)) return;
    quota_ = time / period;
    group_with_quota_ = group;
  };
  for (const std::string& group : groups_) {
    double time = 0;
    double period = 0;
    std::ifstream(group + "/cpu.max") >> time >> period;
    note_quota(group, time, period);
  }
  // Version 1 of the control groups has a folder for each resource.
  const std::string old = groups_.front() + "/cpu";
  note_quota(old, static_cast<double>(FirstNumberIn(old + "/cpu.cfs_quota_us").value_or(0)),
             static_cast<double>(FirstNumberIn(old + "/cpu.cfs_period_us").value_or(0)));
}

const Machine& Machine::Own() {
  static const Machine kOwn("", AllowedProcessors());
  return kOwn;
}

size_t Machine::cores() const {
  if (!quota_) return processors_.size();
  return std::min(processors_.size(), static_cast<size_t>(std::ceil(*quota_)));
}

Machine::Load Machine::LoadAt(int64_t now_ns) const {
  Load load{.now_ns = now_ns};
  const int64_t tick_ns = 1'000'000'000 / ::sysconf(_SC_CLK_TCK);
  std::ifstream times(root_ + "/proc/stat");
  for (std::string name; times >> name && name.starts_with("cpu");) {
    int64_t ticks = 0;
    times >> ticks >> ticks >> ticks >> ticks;  // The fourth column is the idle time.
    times.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
    if (name != "cpu" && std::ranges::binary_search(processors_, std::stoul(name.substr(3))))
      load.idle_ns += ticks * tick_ns;
  }
  if (quota_) {
    const auto used_us = NumberNamed("usage_usec", group_with_quota_ + "/cpu.stat");
    const auto used_ns =
        used_us ? *used_us * 1'000 : FirstNumberIn(group_with_quota_ + "/cpuacct.usage");
    load.unused_ns =
        used_ns ? static_cast<int64_t>(*quota_ * static_cast<double>(now_ns)) - *used_ns : 0;
  }
  const auto note_free = [&](int64_t bytes) {
    load.free_bytes = std::min(load.free_bytes, static_cast<uint64_t>(std::max<int64_t>(bytes, 0)));
  };
  if (const auto kibibytes = NumberNamed("MemAvailable:", root_ + "/proc/meminfo"))
    note_free(*kibibytes * 1'024);
  for (const std::string& group : groups_) {
    const auto limit = FirstNumberIn(group + "/memory.max");
    if (!limit) continue;
    // The kernel reclaims its cache of files before it kills a process.
    note_free(*limit - FirstNumberIn(group + "/memory.current").value_or(0) +
              NumberNamed("inactive_file", group + "/memory.stat").value_or(0) +
              NumberNamed("active_file", group + "/memory.stat").value_or(0));
  }
  return load;
}

}  // namespace atrest
