#include <fcntl.h>
#include <malloc.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <iostream>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/terminal.h"
#include "harness/base/tool_worker_argument.h"
#include "harness/cli/command.h"
#include "harness/cli/parser.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/scratch_folder.h"
#include "harness/drivers/process/setup_error.h"

namespace {

using atrest::ExitCode;

const atrest::cli::Program* running = nullptr;

// A program inherits from who starts it which signals are ignored and held back. Without these two
// nobody here learns how a process of ours has ended, and none is ended when its time is over.
void HearSignals() {
  sigset_t heard;
  ::sigemptyset(&heard);
  for (const int signal : {SIGCHLD, SIGALRM}) {
    ::signal(signal, SIG_DFL);
    ::sigaddset(&heard, signal);
  }
  ::sigprocmask(SIG_UNBLOCK, &heard, nullptr);
}

// A set-up error takes precedence, because whatever else has gone wrong may follow from it.
void CheckSetup() {
  atrest::cli::Must(atrest::driver::ProbeDisks(), ExitCode::kUndecided);
  atrest::cli::Must(atrest::driver::SetupError());
}

ExitCode RunOnTargets(const atrest::cli::Chosen& chosen) {
  atrest::driver::StartDiskWatch();
  const atrest::driver::ScratchFolder scratch;
  const atrest::driver::SetupErrorScope scope;
  try {
    if (!chosen.keep.empty()) atrest::cli::Must(atrest::driver::WatchDisk(chosen.keep));
    const ExitCode code = chosen.run();
    CheckSetup();
    return code;
  } catch (...) {
    CheckSetup();
    throw;
  }
}

// The store tools take and free a buffer for each block. Fresh pages from the system would cost as
// much time as the decryption.
void KeepFreedBuffers() {
  constexpr int kLargestKeptBytes = 17 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kLargestKeptBytes);
  ::mallopt(M_TRIM_THRESHOLD, 2 * kLargestKeptBytes);
}

int Main(int argc, char** argv) {
  HearSignals();
  atrest::cli::Chosen chosen;
  if (const std::optional<int> done = atrest::cli::Parse(argc, argv, chosen)) return *done;
  if (!chosen.starts_targets) KeepFreedBuffers();
  const ExitCode code = chosen.starts_targets ? RunOnTargets(chosen) : chosen.run();
  std::cout.flush();
  if (!std::cout) {
    std::fprintf(stderr, "atrest: cannot write the standard output\n");
    return static_cast<int>(ExitCode::kHarnessFailed);
  }
  return static_cast<int>(code);
}

// In a log, an error stays on one line.
void PrintError(const std::string& message) {
  std::string text = "atrest: " + atrest::report::Printable(message, true);
  if (::isatty(STDERR_FILENO) == 1 && text.find('\n') == std::string::npos)
    text = atrest::terminal::Wrap(text, 0, 2);
  std::fprintf(stderr, "%s\n", text.c_str());
}

int MainOrError(int argc, char** argv) {
  try {
    return atrest::cli::ThisProgram().call(argc, argv, Main);
  } catch (const atrest::cli::CommandError& error) {
    PrintError(error.message);
    return static_cast<int>(error.code);
  } catch (const std::bad_alloc&) {
    std::fputs(
        "atrest: out of memory. The input was not modified. Raise the memory limit, or use fewer "
        "threads by running the command under `taskset -c 0`\n",
        stderr);
    return static_cast<int>(ExitCode::kHarnessFailed);
  } catch (const std::exception& error) {
    PrintError(error.what());
    return static_cast<int>(ExitCode::kHarnessFailed);
  }
}

// tool_worker_argument.h describes the protocol.
int RunCommandsFromInput(char* program) {
  const int answers = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
  const int null = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (answers < 0 || ::dup2(null, STDOUT_FILENO) < 0 || ::dup2(null, STDERR_FILENO) < 0)
    return static_cast<int>(ExitCode::kHarnessFailed);
  std::vector<std::string> words;
  for (std::string word; std::getline(std::cin, word, '\0');) {
    if (!word.empty()) {
      words.push_back(word);
      continue;
    }
    std::vector<char*> arguments = {program};
    for (std::string& one : words) arguments.push_back(one.data());
    arguments.push_back(nullptr);
    ::dprintf(answers, "%d\n", MainOrError(static_cast<int>(words.size()) + 1, arguments.data()));
    words.clear();
  }
  return 0;
}

}  // namespace

const atrest::cli::Program& atrest::cli::ThisProgram() { return *running; }

int atrest::cli::RunProgram(const Program& program, int argc, char** argv) {
  running = &program;
  if (argc == 2 && std::string_view(argv[1]) == atrest::kToolWorkerArgument)
    return RunCommandsFromInput(argv[0]);
  return MainOrError(argc, argv);
}
