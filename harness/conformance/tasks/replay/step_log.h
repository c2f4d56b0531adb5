// Notes for each step of a scenario whether the server has accepted it.
// Ownership: the arguments are borrowed.
// Errors: they are results of steps.
// Threads: none shared.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/tasks/run/run.h"
#include "harness/scenario/scenario.h"

namespace atrest::answer {

struct LoggedStep {
  enum class Outcome { kAccepted, kRefused, kCrashed, kUnanswered };

  scenario::Step step = {};
  Outcome outcome = Outcome::kAccepted;
  std::string why = {};  // It is empty if the step was accepted.
};
using StepLog = std::vector<LoggedStep>;

// For RunOptions::also. It clears `log` and then fills it, and objects to nothing.
std::unique_ptr<runner::AnotherJudge> LogInto(StepLog& log);

// Performs a scenario that begins with a start on a fresh target, without judging it. It returns
// that start if it fails, and otherwise the last step, which is kUnanswered if it was not reached.
using Trial = std::function<LoggedStep(const scenario::Scenario&)>;
Trial TrialOn(const driver::DriverFactory& make_driver, const suite::Suite& suite,
              env::FileSystem& files);

}  // namespace atrest::answer
