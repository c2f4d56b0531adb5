// Runs commands of atrest one after the other in a single child process, because starting the
// program costs several times as much as inspecting a small store.
// Errors: a Status if the program cannot be started.
// Threads: as child_process.h.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/process/child_process.h"
#include "reference/base/status.h"

namespace atrest::crash {

inline constexpr driver::ChildProcess::Duration kToolTimeMax(120'000);

class ToolWorker {
 public:
  static constexpr int kAbnormalEnd = -1;

  // PROGRAM is the path of atrest. It is started when it is needed.
  explicit ToolWorker(std::string program) : program_(std::move(program)) {}

  // Returns the exit code, or kAbnormalEnd if the command crashes or hangs.
  // REQUIRES: no word is empty.
  Result<int> Run(const std::vector<std::string>& words);

 private:
  std::string program_;
  std::unique_ptr<driver::ChildProcess> child_;
};

}  // namespace atrest::crash
