#include <csignal>
#include <cstdio>
#include <exception>
#include <iostream>
#include <new>
#include <optional>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/parser.h"
#include "harness/drivers/process/scratch_folder.h"

namespace {

using atrest::verdict::ExitCode;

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

int Main(int argc, char** argv) {
  HearSignals();
  atrest::cli::Chosen chosen;
  if (const std::optional<int> done = atrest::cli::Parse(argc, argv, chosen)) return *done;
  std::optional<atrest::cli::ScratchFolder> scratch;
  if (chosen.starts_targets) scratch.emplace();
  const ExitCode code = chosen.run();
  std::cout.flush();
  if (!std::cout) {
    std::fprintf(stderr, "atrest: cannot write the standard output\n");
    return static_cast<int>(ExitCode::kHarnessFailed);
  }
  return static_cast<int>(code);
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return Main(argc, argv);
  } catch (const atrest::cli::CommandError& error) {
    std::fprintf(stderr, "atrest: %s\n", atrest::report::Printable(error.message, true).c_str());
    return static_cast<int>(error.code);
  } catch (const std::bad_alloc&) {
    std::fputs(
        "atrest: out of memory. The input was not modified. Raise the memory limit, or use fewer "
        "threads by running the command under `taskset -c 0`\n",
        stderr);
    return static_cast<int>(ExitCode::kHarnessFailed);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "atrest: %s\n", atrest::report::Printable(error.what(), true).c_str());
    return static_cast<int>(ExitCode::kHarnessFailed);
  }
}
