#include "harness/cli/tools/run_task.h"

#include <unistd.h>

#include <iostream>
#include <memory>

#include "harness/cli/quick_build.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/source_options.h"
#include "harness/stores/live/view.h"
#include "harness/tools/tasks/store_in_use.h"

namespace atrest::cli {

ExitCode Finish(const tasks::Ending& ending, ReportForm form) {
  const LastLine line = Conclude(ending.conclusion);
  const ExitCode code = line.code;
  std::cout.flush();
  if (form != ReportForm::kJson && code < ExitCode::kUsage) {
    std::ostream& out = form == ReportForm::kText ? std::cout : std::cerr;
    out << '\n' << line.Text() << std::endl;  // Never wrapped, so that `tail -n 1` shows it.
  }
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

ExitCode RunTask(source::Request& request, ReportForm form, const Task& task, bool is_streamed) {
  ProgressLine line;
  PrepareReading(request, line, is_streamed);
  return Finish(tasks::BlameChanges(request, task(StandardConsole())), form);
}

ExitCode RunWritingTask(source::Request& request, ReportForm form, const Task& task,
                        bool is_streamed) {
  PrivateOutput guard;
  const auto guarded = [&](tasks::Console console) {
    console.on_output = [&guard](const std::string& path) { guard.NameOnInterrupt(path); };
    return task(console);
  };
  return RunTask(request, form, guarded, is_streamed);
}

}  // namespace atrest::cli
