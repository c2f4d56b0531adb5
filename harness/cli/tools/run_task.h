// How a store command runs its task, and the exit code that follows from the task's outcome.
// Errors: CommandError. Threads: one.
#pragma once

#include <functional>

#include "harness/cli/command.h"
#include "harness/cli/progress_line.h"
#include "harness/tools/source/request.h"
#include "harness/tools/tasks/task.h"

namespace atrest::cli {

// Throws CommandError if ENDING has an error to print.
verdict::ExitCode ExitCodeOf(const tasks::Ending& ending);

// Lets REQUEST notice changing files, and show progress on LINE, which is borrowed. If IS_STREAMED,
// results go to stdout as they come, so that they take the place of the line on a terminal.
void PrepareReading(source::Request& request, ProgressLine& line, bool is_streamed = false);

// The standard streams, with colour where it is wanted.
tasks::Console StandardConsole();

using Task = std::function<tasks::Ending(const tasks::Console&)>;

// Runs TASK, which reads REQUEST, on the standard streams.
verdict::ExitCode RunTask(source::Request& request, bool is_streamed, const Task& task);
// The same for a task that may write decrypted messages; see PrivateOutput.
verdict::ExitCode RunWritingTask(source::Request& request, bool is_streamed, const Task& task);

}  // namespace atrest::cli
