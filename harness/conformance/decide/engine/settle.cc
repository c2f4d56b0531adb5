#include "harness/conformance/decide/engine/settle.h"

#include <utility>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/drivers/process/interruption.h"
#include "reference/base/assign.h"

namespace atrest::engine {

using policy::Retry;

void Attempts::Take(Retry reason, policy::Attempt attempt) {
  if (reason == Retry::kOnBaseline) return baseline_.push_back(std::move(attempt.verdict));
  own_.emplace_back(std::move(attempt)).reason = reason;
}

bool Attempts::NeedsComparison(const policy::Mode& mode, bool has_baseline) const {
  return own_.size() + baseline_.size() > 1 && (has_baseline || mode.is_campaign);
}

Retry Attempts::Next(const policy::AttemptRules& rules, bool has_baseline) const {
  const auto next = [&](const std::vector<policy::Attempt>& own) {
    return has_baseline ? policy::NextWithBaseline(own, baseline_, rules)
                        : policy::NextAttempt(own, rules);
  };
  const Retry retry = NeedsComparison(rules.mode, has_baseline)
                          ? next(policy::Compared(own_, baseline_, rules.mode))
                          : next(own_);
  return retry == Retry::kNone && rules.seeks_fixes ? policy::NextForFixes(own_, baseline_) : retry;
}

std::vector<verdict::Verdict> Attempts::Verdicts(const policy::AttemptRules& rules,
                                                 bool has_baseline) const {
  if (!NeedsComparison(rules.mode, has_baseline)) return policy::AllVerdicts(own_, rules);
  auto verdicts = policy::AllVerdicts(policy::Compared(own_, baseline_, rules.mode), rules);
  if (rules.seeks_fixes) verdicts.front().fixes = policy::FixesOf(own_, baseline_);
  return verdicts;
}

Result<std::vector<verdict::Verdict>> Settle(const Plan& plan) {
  Attempts attempts;
  for (Retry next = Retry::kNone;;) {
    ATREST_ASSIGN(policy::Attempt attempt, plan.make(next));
    attempts.Take(next, std::move(attempt));
    const policy::AttemptRules rules = plan.rules(attempts.latest());
    next = attempts.Next(rules, plan.has_baseline);
    if (next == Retry::kNone || runner::Interruption::Signal() != 0)
      return attempts.Verdicts(rules, plan.has_baseline);
  }
}

}  // namespace atrest::engine
