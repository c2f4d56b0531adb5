#include "harness/conformance/decide/engine/sightings.h"

#include <utility>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::engine {
namespace {

using policy::Retry;
using verdict::Kind;

// A round meets far more races than a scenario. Each of these attempts also lets the other server
// show the fault, and makes it less likely that a race looks steady.
constexpr size_t kAttemptsBeforeBaseline = 5;

}  // namespace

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

// The pending attempts are taken to confirm the difference. Most differences are chance, so until
// it has enough sightings, no more are begun than would be needed to refute it.
Retry Sightings::Next(bool has_baseline, Pending pending) const {
  if (counts_.baseline_seen > 0) return Retry::kNone;
  Sightings ahead = *this;
  for (size_t i = 0; i < pending.own; ++i) ahead.Take(Retry::kAlone, /*is_seen=*/true);
  for (size_t i = 0; i < pending.baseline; ++i) ahead.Take(Retry::kOnBaseline, /*is_seen=*/false);
  const Retry next = ahead.attempts_.Next(rules_, has_baseline);
  if (next == Retry::kNone) return next;
  const size_t misses = counts_.attempts - counts_.seen;
  if (counts_.seen < rules_.sightings && misses + pending.own >= policy::kMissesMax)
    return Retry::kNone;
  if (ahead.counts_.attempts < kAttemptsBeforeBaseline) return Retry::kAlone;
  return next;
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
