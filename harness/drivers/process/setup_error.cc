#include "harness/drivers/process/setup_error.h"

#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <thread>

#include "harness/drivers/process/jobs.h"

namespace atrest::driver {
namespace {

constexpr int kSetupErrorSignal = SIGUSR2;

// It lies in memory that all forks share. The first error wins.
struct SetupErrorBoard {
  const char* program = "";
  int exit_code = 0;
  pid_t command = 0;
  std::atomic<bool> is_claimed = false;
  std::atomic<size_t> size = 0;
  std::array<char, 2048> line = {};
};

SetupErrorBoard* setup_board = nullptr;
std::atomic<bool> is_raising_setup_error = false;

void PrintSetupErrorAndExit(int signal) {
  if (setup_board->size == 0) {  // Another program has sent the signal.
    ::signal(signal, SIG_DFL);
    ::raise(signal);
    return;
  }
  [[maybe_unused]] const ssize_t written =
      ::write(STDERR_FILENO, setup_board->line.data(), setup_board->size);
  std::_Exit(setup_board->exit_code);
}

// A worker that exited first would be reported as a crash.
[[noreturn]] void AwaitEndOfCommand() {
  std::this_thread::sleep_for(std::chrono::minutes(2));
  std::_Exit(setup_board->exit_code);
}

}  // namespace

void ExitOnSetupError(const char* program, int exit_code) {
  void* const memory = runner::MapShared(sizeof(SetupErrorBoard));
  if (memory == nullptr) return;
  setup_board = new (memory) SetupErrorBoard{program, exit_code, ::getpid()};
  ::signal(kSetupErrorSignal, PrintSetupErrorAndExit);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, kSetupErrorSignal);
  ::sigprocmask(SIG_UNBLOCK, &signals, nullptr);
}

void RaiseSetupError(const std::string& message, const std::function<void()>& clean_up) {
  if (setup_board == nullptr) return;
  is_raising_setup_error = true;
  if (!setup_board->is_claimed.exchange(true)) {
    if (clean_up) clean_up();
    // A terminal may show an unfinished progress line.
    const std::string start = ::isatty(STDERR_FILENO) == 1 ? "\n" : "";
    auto& line = setup_board->line;
    const size_t size =
        (start + setup_board->program + ": " + message).copy(line.data(), line.size() - 1);
    line[size] = '\n';
    setup_board->size = size + 1;
    ::kill(setup_board->command, kSetupErrorSignal);
  }
  AwaitEndOfCommand();
}

void YieldToSetupError() {
  if (is_raising_setup_error) AwaitEndOfCommand();
}

}  // namespace atrest::driver
