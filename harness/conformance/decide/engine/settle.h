// Executes a case on the target and on the baseline until the policy knows which of its findings
// count (docs/reference/runs.md#when-a-finding-counts).
// Errors: those of the plan. What a target does is in the verdicts.
// Threads: none shared.
#pragma once

#include <functional>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "reference/base/status.h"

namespace atrest::engine {

struct Round {
  verdict::Verdict own;
  verdict::Verdict baseline;
};

struct Plan {
  // For Retry::kOnBaseline, the attempt is one on the baseline. Any other verdict is decided.
  std::function<Result<policy::Attempt>(policy::Retry reason)> make;
  std::function<policy::AttemptRules(const verdict::Verdict& latest)> rules;
  bool has_baseline = false;
  std::function<bool()> is_over = {};  // Whether no further attempt is of use. It may be empty.
  // Makes some rounds of a rematch at once. If it is empty or returns none, `make` makes one.
  std::function<std::vector<Round>()> make_rounds = {};
};

// Makes one attempt after the other, and returns the verdicts of the target, as
// policy::AllVerdicts does.
Result<std::vector<verdict::Verdict>> Settle(const Plan& plan);

}  // namespace atrest::engine
