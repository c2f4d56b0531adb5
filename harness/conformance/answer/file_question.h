// Decides which failures of a scenario file are the bug that the file asks about. Afterwards, the
// exit code of a summary with `is_ci` is the answer: 1 for present, 0 for absent, 2 for undecided.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::answer {

// Whether it cites a requirement of crash tests, or marks the step from which crashes are tested.
bool IsCrashWorkload(const scenario::Scenario& scenario);

// The scenario's own failure counts in any suite. An additional finding counts if the scenario
// cites its requirement, or if it would fail a run. The others are marked as `known`.
void KeepToQuestion(const scenario::Scenario& scenario, bool is_strict, verdict::Verdict& verdict);

// Withdraws all that the verdict says for or against the server.
void LeaveUndecided(const std::string& why, verdict::Verdict& verdict);

}  // namespace atrest::answer
