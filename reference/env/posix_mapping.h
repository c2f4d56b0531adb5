// Files in memory by mmap(2). A page that cannot be read would end the process with SIGBUS; here
// the mapping turns to zeros and says so. Any other SIGBUS is handled as it was before.
// Threads: a mapping is read and destroyed by the thread that made it.
#pragma once

#include "reference/env/env.h"

namespace atrest::env {

// Null where the system refuses. The mapping may outlive DESCRIPTOR.
std::unique_ptr<Mapping> MapPosixFile(int descriptor, uint64_t offset, size_t size);

}  // namespace atrest::env
