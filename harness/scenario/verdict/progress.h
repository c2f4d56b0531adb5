// How far a run has come.
// Threads: values.
#pragma once

#include <cstddef>

namespace atrest::verdict {

struct Progress {
  size_t done = 0;
  size_t planned = 0;
  double seconds = 0;  // since the first scenario began
};

}  // namespace atrest::verdict
