// Whether an adapter waits for a request although the last one has no answer yet: the sign of an
// answer that was written and not flushed.
// Threads: pure functions.
#pragma once

#include <sys/types.h>

namespace atrest::driver {

// Whether the process has one thread and no child, and sleeps in a read of its standard input.
// False where the system does not tell; another thread or a child may be at work on the answer.
bool WaitsForInput(pid_t process);

}  // namespace atrest::driver
