#include "harness/conformance/engine/sightings.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/policy/baseline.h"
#include "harness/conformance/policy/decision.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::engine {

using policy::Retry;
using verdict::Kind;

Sightings::Sightings(policy::Gravity gravity)
    : rules_{.is_alone = true, .sightings = policy::SightingsNeeded(gravity)} {
  Take(Retry::kNone, /*is_seen=*/true);
}

void Sightings::Take(Retry reason, bool is_seen) {
  const bool is_own = reason != Retry::kOnBaseline;
  ++(is_own ? counts_.attempts : counts_.baseline_attempts);
  policy::Attempt attempt;
  if (is_seen) {
    ++(is_own ? counts_.seen : counts_.baseline_seen);
    attempt.verdict.kind = Kind::kFail;
  }
  attempts_.Take(reason, std::move(attempt));
}

// The pending attempts are taken to confirm the difference. Most differences are chance, so no more
// are begun than would be needed to refute it, and the baseline waits for a second sighting.
Retry Sightings::Next(bool has_baseline, Pending pending) const {
  if (counts_.baseline_seen > 0) return Retry::kNone;
  Sightings ahead = *this;
  for (size_t i = 0; i < pending.own; ++i) ahead.Take(Retry::kAlone, /*is_seen=*/true);
  for (size_t i = 0; i < pending.baseline; ++i) ahead.Take(Retry::kOnBaseline, /*is_seen=*/false);
  const Retry next = ahead.attempts_.Next(rules_, has_baseline);
  if (next == Retry::kNone) return next;
  if (next != Retry::kOnBaseline || ahead.counts_.attempts < policy::kAttemptsForRate)
    return pending.own < policy::kMissesMax ? Retry::kAlone : Retry::kNone;
  const bool is_likely = counts_.seen >= std::min(rules_.sightings, policy::kSightingsOfViolation);
  return is_likely ? next : Retry::kNone;
}

verdict::Rule Sightings::Decide(bool has_baseline, const policy::Sides* sides) const {
  const bool is_certain = !has_baseline && counts_.seen >= rules_.sightings;
  if (!is_certain && Next(has_baseline) != Retry::kNone)
    return policy::RuleOfRepeated(Kind::kUndecided, counts_, sides);
  verdict::Recurrence counts = counts_;
  counts.is_outvoted = verdict::IsPass(attempts_.Verdicts(rules_, has_baseline).front());
  return policy::RuleOfRepeated(Kind::kFail, counts, sides);
}

}  // namespace atrest::engine
