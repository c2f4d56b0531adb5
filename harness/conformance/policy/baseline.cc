#include "harness/conformance/policy/baseline.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "harness/base/text.h"
#include "harness/conformance/policy/decision.h"
#include "harness/conformance/policy/same_failure.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

// For a failure that has shown once, twice and three times. Whatever the rate of a race that both
// servers have, it is then taken for a regression in less than 2% of the cases that can show it.
constexpr size_t kBaselineAttempts[] = {20, 10, 5};
// Each of these costs a whole time limit.
constexpr std::ptrdiff_t kBaselineTimeoutsMax = 3;

// A campaign can do without one of its cases, but a run must answer each scenario.
bool IsForBaseline(const Failure& failure, const Mode& mode) {
  return failure.is_violation() || mode.is_campaign;
}

Verdict WithRecurrences(const Verdict& own, std::span<const Attempt> attempts,
                        std::span<const Verdict> baseline, const Mode& mode) {
  const std::vector<Failure> failures = NewFailuresOf(own);
  if (failures.empty()) return own;
  Verdict counted = own;
  const auto copy_of = [&](const Failure& failure) -> verdict::Finding& {
    if (failure.is_primary()) return counted.primary;
    return counted.findings[static_cast<size_t>(&failure.finding() - own.findings.data())];
  };
  for (const Failure& failure : failures)
    copy_of(failure).recurrence = {.attempts = attempts.size()};
  for (const Attempt& attempt : attempts) {
    const FailureComparison comparison(own, attempt.verdict);
    for (const Failure& failure : failures)
      copy_of(failure).recurrence.seen += comparison.Covers(failure) ? 1 : 0;
  }
  for (const Verdict& other : baseline) {
    const FailureComparison comparison(own, other);
    for (const Failure& failure : failures) {
      if (!IsForBaseline(failure, mode)) continue;
      verdict::Finding& finding = copy_of(failure);
      ++finding.recurrence.baseline_attempts;
      if (!comparison.Recurs(failure)) continue;
      const std::string excess = comparison.ExcessOf(failure);
      if (excess.empty()) ++finding.recurrence.baseline_seen;
      finding.beyond_baseline = finding.recurrence.baseline_seen > 0 ? "" : excess;
    }
  }
  return Decide(counted, {}, {.kind = Question::Kind::kRepetition});
}

}  // namespace

std::vector<Attempt> Compared(std::span<const Attempt> attempts, std::span<const Verdict> baseline,
                              const Mode& mode) {
  std::vector<Attempt> compared(attempts.begin(), attempts.end());
  if (attempts.size() + baseline.size() == 1) return compared;
  for (Attempt& attempt : compared)
    attempt.verdict = WithRecurrences(attempt.verdict, attempts, baseline, mode);
  return compared;
}

Retry NextWithBaseline(std::span<const Attempt> compared, std::span<const Verdict> baseline,
                       const AttemptRules& rules) {
  if (const Retry own = NextAttempt(compared, rules); own != Retry::kNone) return own;
  const Verdict verdict = VerdictOfAttempts(compared, rules);
  size_t wanted = 0;
  bool has_violation = false;
  for (const Failure& failure : NewFailuresOf(verdict)) {
    if (!FailsRun(failure, rules.mode) || !IsForBaseline(failure, rules.mode)) continue;
    const size_t seen =
        std::clamp<size_t>(failure.finding().recurrence.seen, 1, std::size(kBaselineAttempts));
    wanted = std::max(wanted, rules.is_alone ? kBaselineAttempts[seen - 1] : 1);
    has_violation = has_violation || failure.is_violation();
  }
  const auto timeouts = std::ranges::count(baseline, verdict::Kind::kTimeout, &Verdict::kind);
  if (baseline.size() >= wanted || timeouts >= kBaselineTimeoutsMax) return Retry::kNone;
  // Most failures are settled by the baseline's first attempt, and need no measure of their rate.
  const bool lacks_rate = has_violation && compared.size() < std::size(kBaselineAttempts);
  return lacks_rate && !baseline.empty() ? Retry::kAlone : Retry::kOnBaseline;
}

std::string CountsText(const verdict::Recurrence& recurrence) {
  if (recurrence.attempts == 0) return "";
  const std::string own = (recurrence.is_race() ? "flaky: " : "") +
                          std::to_string(recurrence.seen) + " of " +
                          std::to_string(recurrence.attempts) + " here";
  if (recurrence.baseline_attempts == 0) return own;
  return own + ", " + std::to_string(recurrence.baseline_seen) + " of " +
         std::to_string(recurrence.baseline_attempts) + " on the baseline";
}

std::vector<std::string> BaselineNotices(const verdict::RunSummary& summary) {
  constexpr size_t kNamedMax = 5;
  std::vector<std::string> notices;
  std::vector<std::string> scenarios;
  for (const Verdict& verdict : summary.verdicts) {
    std::vector<Failure> shared = FailuresOf(verdict);
    std::erase_if(shared,
                  [](const Failure& one) { return RuleOf(one, {}) != verdict::Rule::kBaseline; });
    const auto race = std::ranges::find_if(
        shared, [](const Failure& one) { return one.finding().recurrence.is_race(); });
    if (race != shared.end()) {
      notices.push_back(verdict.scenario + " is " + CountsText(race->finding().recurrence) + ".");
    } else if (!shared.empty()) {
      scenarios.push_back(verdict.scenario);
    }
  }
  if (scenarios.empty()) return notices;
  const size_t count = scenarios.size();
  scenarios.resize(std::min(count, kNamedMax));
  notices.push_back("Failures of " + Counted(count, "scenario") +
                    " are also in the baseline, and do not count: " + Join(scenarios) +
                    (count > kNamedMax ? " and others." : "."));
  return notices;
}

}  // namespace atrest::policy
