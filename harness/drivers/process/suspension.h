// Suspends and continues the process group of a child (child_process.h). SIGKILL also ends a
// suspended process, so it cannot outlive this program any more than a running one can.
// Errors: kIo if the process was not seen to stop.
#pragma once

#include <sys/types.h>

#include <chrono>

#include "reference/base/status.h"

namespace atrest::driver {

// Returns when every thread of the group's leader has stopped. After an error, the group runs.
Status SuspendGroup(pid_t leader, std::chrono::milliseconds limit);
void ContinueGroup(pid_t leader);

}  // namespace atrest::driver
