#include "harness/conformance/decide/engine/settle.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/rematch.h"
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

bool MustEnd(const Plan& plan) {
  return runner::Interruption::Signal() != 0 || (plan.is_over && plan.is_over());
}

Status PlayRematch(const Plan& plan, const policy::AttemptRules& rules, verdict::Verdict& verdict) {
  policy::Rematch rematch(verdict, rules.mode);
  while (rematch.IsOpen(rules.has_time_for_rematch()) && !MustEnd(plan)) {
    std::vector<Round> rounds = plan.make_rounds ? plan.make_rounds() : std::vector<Round>();
    if (rounds.empty()) {
      ATREST_ASSIGN(policy::Attempt baseline, plan.make(Retry::kOnBaseline));
      ATREST_ASSIGN(policy::Attempt own, plan.make(Retry::kAlone));
      rounds.push_back({std::move(own.verdict), std::move(baseline.verdict)});
    }
    for (const Round& round : rounds) rematch.TakeRound(round.own, round.baseline);
  }
  verdict = rematch.verdict();
  return {};
}

// If the baseline has all that the deciding attempt has shown, another attempt may decide.
Status ConfirmRegressions(const Plan& plan, const policy::AttemptRules& rules,
                          std::vector<verdict::Verdict>& verdicts) {
  for (verdict::Verdict& verdict : verdicts) {
    const policy::FailureComparison comparison(verdict, verdicts.front());
    const auto is_excused = [&](const policy::Failure& failure) {
      return &verdict != &verdicts.front() && comparison.CoversInSize(failure);
    };
    if (std::ranges::all_of(policy::RegressionsOf(verdict, rules.mode), is_excused)) continue;
    ATREST_TRY(PlayRematch(plan, rules, verdict));
    if (policy::RegressionsOf(verdict, rules.mode).empty()) continue;
    if (&verdict != &verdicts.front()) std::swap(verdict, verdicts.front());
    break;
  }
  return {};
}

}  // namespace

Result<std::vector<verdict::Verdict>> Settle(const Plan& plan) {
  Attempts attempts;
  for (Retry next = Retry::kNone;;) {
    ATREST_ASSIGN(policy::Attempt attempt, plan.make(next));
    attempts.Take(next, std::move(attempt));
    const policy::AttemptRules rules = plan.rules(attempts.latest());
    next = attempts.Next(rules, plan.has_baseline);
    if (next != Retry::kNone && !MustEnd(plan)) continue;
    std::vector<verdict::Verdict> verdicts = attempts.Verdicts(rules, plan.has_baseline);
    if (plan.has_baseline && rules.is_alone && rules.has_time_for_rematch)
      ATREST_TRY(ConfirmRegressions(plan, rules, verdicts));
    return verdicts;
  }
}

}  // namespace atrest::engine
