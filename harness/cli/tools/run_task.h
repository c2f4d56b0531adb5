// How a store command runs its task, and how it ends.
// Errors: CommandError. Threads: one.
#pragma once

#include <functional>

#include "harness/cli/command.h"
#include "harness/cli/progress_line.h"
#include "harness/tools/source/request.h"
#include "harness/tools/tasks/task.h"

namespace atrest::cli {

// Only a report for people ends with the last line.
enum class ReportForm { kText, kTextOnErr, kJson };
inline ReportForm FormOf(bool is_json) { return is_json ? ReportForm::kJson : ReportForm::kText; }

// Prints the last line, and returns the exit code. Throws CommandError if ENDING has an error.
ExitCode Finish(const tasks::Ending& ending, ReportForm form);

// Lets REQUEST notice changing files, and show progress on LINE, which is borrowed. If IS_STREAMED,
// results go to stdout as they come, so that they take the place of the line on a terminal.
void PrepareReading(source::Request& request, ProgressLine& line, bool is_streamed = false);

// The standard streams, with colour where it is wanted.
tasks::Console StandardConsole();

using Task = std::function<tasks::Ending(const tasks::Console&)>;

// Runs TASK, which reads REQUEST, on the standard streams.
ExitCode RunTask(source::Request& request, ReportForm form, const Task& task,
                 bool is_streamed = false);
// The same for a task that may write decrypted messages; see PrivateOutput.
ExitCode RunWritingTask(source::Request& request, ReportForm form, const Task& task,
                        bool is_streamed = false);

}  // namespace atrest::cli
