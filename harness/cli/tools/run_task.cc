#include "harness/cli/tools/run_task.h"

#include <unistd.h>

#include <array>
#include <iostream>
#include <memory>
#include <utility>

#include "harness/cli/quick_build.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/source_options.h"
#include "harness/stores/live/view.h"
#include "harness/tools/tasks/store_in_use.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

// Scripts rely on these, for every store command and every format.
constexpr std::array<std::pair<tasks::Outcome, ExitCode>, 7> kExitCodes = {{
    {tasks::Outcome::kComplete, ExitCode::kAsExpected},
    {tasks::Outcome::kUndecided, ExitCode::kUndecided},
    {tasks::Outcome::kIncomplete, ExitCode::kConformanceFailed},
    {tasks::Outcome::kNoStart, ExitCode::kUndecided},
    {tasks::Outcome::kNothing, ExitCode::kNothingRun},
    {tasks::Outcome::kBadInput, ExitCode::kUsage},
    {tasks::Outcome::kFailed, ExitCode::kHarnessFailed},
}};

}  // namespace

ExitCode ExitCodeOf(const tasks::Ending& ending) {
  ExitCode code = ExitCode::kHarnessFailed;
  for (const auto& [outcome, its_code] : kExitCodes) {
    if (outcome == ending.outcome) code = its_code;
  }
  std::cout.flush();
  if (!ending.error.empty()) throw CommandError{code, ending.error};
  return code;
}

void PrepareReading(source::Request& request, ProgressLine& line, bool is_streamed) {
  if (request.older.undeletes && !request.older.keeps_any())
    throw CommandError{ExitCode::kUsage, "--undelete needs --keep-older-in with a stream's name"};
  NoteQuickBuildIfLarge(request.paths);
  request.older.command = CommandToRepeat();
  request.view = std::make_shared<stores::live::View>();
  if (is_streamed && ::isatty(STDOUT_FILENO) == 1) return;
  request.progress = [&line](size_t done, size_t all, const char* what, uint64_t bytes) {
    line.Show(done, all, what, bytes);
  };
}

tasks::Console StandardConsole() {
  tasks::Console console{std::cout, std::cerr};
  console.has_colour = terminal::HasColour(STDOUT_FILENO);
  console.has_colour_on_err = terminal::HasColour(STDERR_FILENO);
  return console;
}

ExitCode RunTask(source::Request& request, bool is_streamed, const Task& task) {
  ProgressLine line;
  PrepareReading(request, line, is_streamed);
  return ExitCodeOf(tasks::BlameChanges(request, task(StandardConsole())));
}

ExitCode RunWritingTask(source::Request& request, bool is_streamed, const Task& task) {
  PrivateOutput guard;
  return RunTask(request, is_streamed, [&](tasks::Console console) {
    console.on_output = [&guard](const std::string& path) { guard.NameOnInterrupt(path); };
    return task(console);
  });
}

}  // namespace atrest::cli
