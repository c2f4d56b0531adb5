// What `replay FILE` needs to know about a scenario file, besides the policy's decision.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::answer {

// Whether it cites a requirement of crash tests, or marks the step from which crashes are tested.
bool IsCrashWorkload(const scenario::Scenario& scenario);

// Withdraws all that the verdict says for or against the server.
void LeaveInconclusive(const std::string& why, verdict::Verdict& verdict);

}  // namespace atrest::answer
