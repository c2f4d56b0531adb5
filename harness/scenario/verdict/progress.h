// How far a run has come.
// Threads: values.
#pragma once

#include <cstddef>
#include <string>

namespace atrest::verdict {

struct Progress {
  size_t done = 0;
  size_t planned = 0;
  double seconds = 0;  // since the first scenario began
  size_t failed = 0;   // Of those that are done, without known defects.
  std::string news = {};  // A sentence that must not wait for the end of the run.
  bool is_result = false;  // That sentence gives a result, and not only what the run is doing.
  double share = 0;        // Of the expected work, from 0 to 1, that the finished scenarios are.
};

}  // namespace atrest::verdict
