// Executes one generated case, and again for as long as the policy asks for that, on the target and
// on its baseline (decide/policy/attempts.h, decide/policy/baseline.h). Each execution has its own
// time limit.
// Errors: a Status if no target or process can be made; what a target does is in the verdicts.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/tasks/fuzz/cases.h"

namespace atrest::campaign {

// Returns the decided verdicts of the target, as policy::AllVerdicts does. A case is not repeated
// if it shows only kinds of failure that are `confirmed`, because those already fail the campaign.
Result<std::vector<verdict::Verdict>> AttemptCase(
    const Cases& cases, uint64_t seed, const scenario::Scenario& scenario,
    const std::vector<shrink::Fingerprint>& confirmed);

// The verdict of a case whose process has ended in this way (drivers/process/jobs.h).
Result<verdict::Verdict> VerdictOfLostCase(const std::string& how, int64_t case_ms);

// Whether it is such a verdict, and the process has crashed.
bool IsLostCase(const verdict::Verdict& verdict);

// Whether the case has ended at a step that could not apply. The steps before it were judged.
bool IsCutShort(const verdict::Verdict& verdict);

}  // namespace atrest::campaign
