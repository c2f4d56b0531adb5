// The data files that belong to this program, whichever root a command works with.
// Threads: any.
#pragma once

#include <string>

namespace atrest::cli {

// The root that was installed with this program, or else the nearest one above it. The result is
// empty if there is none.
std::string OwnRoot();

}  // namespace atrest::cli
