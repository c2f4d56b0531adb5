// Decides how long a server may take to start. A command tries its target in several ways before
// the first test, and these trials together must not wait long for a server that hangs.
// Threads: any.
#pragma once

#include <chrono>

#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

std::chrono::milliseconds StartLimit(const TargetFile& target, int patience);

// After a trial that has hung, the next trials of the same server get only a little time.
void NoteEndOfStart(const TargetFile& target, bool has_hung);

}  // namespace atrest::driver
