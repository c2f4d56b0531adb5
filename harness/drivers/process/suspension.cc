#include "harness/drivers/process/suspension.h"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

namespace atrest::driver {
namespace {

bool AreAllThreadsStopped(pid_t process) {
  std::error_code error;
  std::filesystem::directory_iterator thread("/proc/" + std::to_string(process) + "/task", error);
  for (; !error && thread != std::filesystem::directory_iterator(); thread.increment(error)) {
    std::string line;
    std::getline(std::ifstream(thread->path() / "stat"), line);
    // The state follows the program's name. It is in lower case for a traced thread.
    const size_t name_end = line.rfind(") ");
    if (name_end == std::string::npos || (line[name_end + 2] != 'T' && line[name_end + 2] != 't'))
      return false;
  }
  return !error;
}

}  // namespace

Status SuspendGroup(pid_t leader, std::chrono::milliseconds limit) {
  const auto until = std::chrono::steady_clock::now() + limit;
  ::kill(-leader, SIGSTOP);
  while (std::chrono::steady_clock::now() < until) {
    if (AreAllThreadsStopped(leader)) return {};
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  ContinueGroup(leader);
  return {Code::kIo, "the process could not be paused"};
}

void ContinueGroup(pid_t leader) { ::kill(-leader, SIGCONT); }

}  // namespace atrest::driver
