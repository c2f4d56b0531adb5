#include "harness/conformance/oracles/crash/tool_worker.h"

#include <chrono>
#include <cstdlib>

#include "harness/base/tool_worker_argument.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {

Result<int> ToolWorker::Run(const std::vector<std::string>& words) {
  if (child_ == nullptr) {
    ATREST_ASSIGN(child_,
                  driver::ChildProcess::Start({.program = program_,
                                               .arguments = {kToolWorkerArgument},
                                               .environment = driver::EnvironmentWithout({}),
                                               .has_input = true}));
  }
  std::string request;
  for (const std::string& word : words) request += word + '\0';
  ATREST_TRY(child_->Write(request + '\0', kToolTimeMax));
  env::SystemClock clock;
  const int64_t until_ns = clock.NowNs() + std::chrono::nanoseconds(kToolTimeMax).count();
  std::string answer;
  while (!child_->HasClosedOutput() && clock.NowNs() < until_ns) {
    child_->WaitForOutput(std::chrono::seconds(1));
    answer += child_->TakeOutput().out;
    if (answer.ends_with('\n')) return static_cast<int>(std::strtol(answer.c_str(), nullptr, 10));
  }
  child_.reset();
  return kAbnormalEnd;
}

}  // namespace atrest::crash
