// Tells a bug from a server that cannot run the test. If a server refuses a step or crashes, a
// control repeats that step on an empty store. What fails there too is not caused by the history
// that the scenario is about. docs/reference/runs.md gives the rules.
// Each function returns the reason why the scenario gives no answer, or "" if it gives one.
// Threads: as the trial.
#pragma once

#include <string>

#include "harness/conformance/tasks/replay/step_log.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::answer {

// Tries the kind of server that `scenario` needs without its settings, with a key or without one.
std::string WhyServerCannotStart(const scenario::Scenario& scenario, const Trial& trial);

// Tries a start with `settings`, which may name the keys of `scenario`.
std::string WhySettingsAreRefused(const scenario::Scenario& scenario,
                                  const scenario::Settings& settings, const Trial& trial);

// `log` is that of the attempt that has given the verdict. If the server has accepted every step,
// no trial is made.
std::string WhyQuestionWasNotReached(const scenario::Scenario& scenario,
                                     const verdict::Verdict& verdict, const StepLog& log,
                                     const Trial& trial);

}  // namespace atrest::answer
