#include "harness/conformance/decide/engine/settle.h"

#include <utility>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/drivers/process/interruption.h"
#include "reference/base/assign.h"

namespace atrest::engine {
namespace {

using policy::Retry;

// The attempts at one case. Nothing else asks the policy whether they are enough.
class Attempts {
 public:
  void Take(Retry reason, policy::Attempt attempt);

  // REQUIRES, for each of these: the target has made an attempt.
  const verdict::Verdict& latest() const { return own_.back().verdict; }
  Retry Next(const policy::AttemptRules& rules, bool has_baseline) const;
  std::vector<verdict::Verdict> Verdicts(const policy::AttemptRules& rules,
                                         bool has_baseline) const;

 private:
  bool NeedsComparison(const policy::Mode& mode, bool has_baseline) const;

  std::vector<policy::Attempt> own_;
  std::vector<verdict::Verdict> baseline_;
};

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

}  // namespace

Result<std::vector<verdict::Verdict>> Settle(const Plan& plan) {
  Attempts attempts;
  for (Retry next = Retry::kNone;;) {
    ATREST_ASSIGN(policy::Attempt attempt, plan.make(next));
    attempts.Take(next, std::move(attempt));
    const policy::AttemptRules rules = plan.rules(attempts.latest());
    next = attempts.Next(rules, plan.has_baseline);
    if (next == Retry::kNone || runner::Interruption::Signal() != 0 ||
        (plan.is_over && plan.is_over()))
      return attempts.Verdicts(rules, plan.has_baseline);
  }
}

}  // namespace atrest::engine
