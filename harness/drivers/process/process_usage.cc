#include "harness/drivers/process/process_usage.h"

#include <unistd.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>

namespace atrest::driver {
namespace {

// The value in the first line "NAME: value" of a file below /proc; "" for none.
std::string ProcField(const std::string& path, const std::string& name) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    const size_t value = line.find_first_not_of(": \t", name.size());
    if (line.starts_with(name) && value != std::string::npos) return line.substr(value);
  }
  return "";
}

int64_t ProcessorNs(pid_t process) {
  clockid_t clock = 0;
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &used) != 0) return 0;
  return used.tv_sec * 1'000'000'000 + used.tv_nsec;
}

}  // namespace

ProcessUsage UsageOfGroup(int group) {
  ProcessUsage usage;
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end;
       entry.increment(error)) {
    const pid_t process =
        static_cast<pid_t>(std::strtol(entry->path().filename().c_str(), nullptr, 10));
    if (process <= 0 || ::getpgid(process) != group) continue;
    usage.processor_ns += ProcessorNs(process);
    const std::string kilobytes = ProcField(entry->path() / "status", "VmHWM");
    usage.peak_bytes += 1024 * std::strtoull(kilobytes.c_str(), nullptr, 10);
  }
  return usage;
}

std::string ProcessorName() {
  const std::string name = ProcField("/proc/cpuinfo", "model name");
  return name.empty() ? "unknown processor" : name;
}

}  // namespace atrest::driver
