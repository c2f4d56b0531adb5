#include "harness/conformance/decide/policy/rematch.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"

namespace atrest::policy {

Rematch::Rematch(verdict::Verdict decided, Mode mode)
    : verdict_(std::move(decided)), mode_(std::move(mode)) {}

bool Rematch::IsOpen(bool has_time) const {
  const auto is_settled = [&](const Failure& failure) {
    const verdict::Recurrence& counts = failure.finding().recurrence;
    const size_t rounds = has_time ? kRematchRoundsMax : BaselineAttemptsFor(counts);
    return counts.baseline_attempts >= rounds ||
           (counts.seen >= kRematchSightings && counts.baseline_attempts + 1 >= kRematchSightings);
  };
  const std::vector<Failure> regressions = RegressionsOf(verdict_, mode_);
  return !regressions.empty() && std::ranges::none_of(regressions, is_settled) &&
         timeouts_ < kBaselineTimeoutsMax;
}

void Rematch::TakeRound(const verdict::Verdict& own, const verdict::Verdict& baseline) {
  verdict::Verdict counted = verdict_;
  const FailureComparison with_own(verdict_, own);
  const FailureComparison with_baseline(verdict_, baseline);
  for (const Failure& failure : RegressionsOf(verdict_, mode_)) {
    verdict::Finding& finding = CopyOf(failure, counted);
    ++finding.recurrence.attempts;
    finding.recurrence.seen += with_own.Covers(failure) ? 1 : 0;
    CountOnBaseline(failure, baseline, with_baseline, finding);
  }
  timeouts_ += baseline.kind == verdict::Kind::kTimeout ? 1 : 0;
  verdict_ = Decide(counted, {}, {.kind = Question::Kind::kRepetition});
  const std::vector<Failure> regressions = RegressionsOf(verdict_, mode_);
  verdict_.attempts =
      verdict_.scenario +
      (regressions.empty()
           ? " failed only as the baseline does."
           : " has a failure that was " + CountsText(regressions[0].finding().recurrence) + ".");
}

}  // namespace atrest::policy
