#include "harness/conformance/engine/settle.h"

#include <utility>

#include "harness/conformance/policy/baseline.h"
#include "harness/drivers/process/interruption.h"
#include "reference/base/assign.h"

namespace atrest::engine {

Result<std::vector<verdict::Verdict>> Settle(const Plan& plan) {
  using policy::Retry;
  std::vector<policy::Attempt> own;
  std::vector<verdict::Verdict> baseline;
  for (Retry next = Retry::kNone;;) {
    ATREST_ASSIGN(policy::Attempt attempt, plan.make(next));
    if (next == Retry::kOnBaseline) {
      baseline.push_back(std::move(attempt.verdict));
    } else {
      own.emplace_back(std::move(attempt)).reason = next;
    }
    const policy::AttemptRules rules = plan.rules(own.back().verdict);
    std::vector<policy::Attempt> compared;
    if (next != Retry::kNone && (plan.has_baseline || rules.mode.is_campaign))
      compared = policy::Compared(own, baseline, rules.mode);
    const std::vector<policy::Attempt>& all = compared.empty() ? own : compared;
    next = plan.has_baseline ? policy::NextWithBaseline(all, baseline, rules)
                             : policy::NextAttempt(all, rules);
    if (next == Retry::kNone || runner::Interruption::Signal() != 0)
      return policy::AllVerdicts(all, rules);
  }
}

}  // namespace atrest::engine
