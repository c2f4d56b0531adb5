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

// The attempts at one case. Nothing else asks the policy whether they are enough.
class Attempts {
 public:
  // For Retry::kOnBaseline, the attempt is one on the baseline. Any other verdict is decided.
  void Take(policy::Retry reason, policy::Attempt attempt);

  // REQUIRES, for each of these: the target has made an attempt.
  const verdict::Verdict& latest() const { return own_.back().verdict; }
  policy::Retry Next(const policy::AttemptRules& rules, bool has_baseline) const;
  std::vector<verdict::Verdict> Verdicts(const policy::AttemptRules& rules,
                                         bool has_baseline) const;

 private:
  bool NeedsComparison(const policy::Mode& mode, bool has_baseline) const;

  std::vector<policy::Attempt> own_;
  std::vector<verdict::Verdict> baseline_;
};

struct Plan {
  std::function<Result<policy::Attempt>(policy::Retry reason)> make;  // For Attempts::Take.
  std::function<policy::AttemptRules(const verdict::Verdict& latest)> rules;
  bool has_baseline = false;
};

// Makes one attempt after the other, and returns the verdicts of the target, as
// policy::AllVerdicts does.
Result<std::vector<verdict::Verdict>> Settle(const Plan& plan);

}  // namespace atrest::engine
