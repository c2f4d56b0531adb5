// Compares the attempts at a scenario with each other, and with those on a baseline: the server
// from which the build under test was derived.
// Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/same_failure.h"

namespace atrest::policy {

// Each of these costs a whole time limit.
inline constexpr size_t kBaselineTimeoutsMax = 3;

// How often the baseline must at least lack a failure that has shown so often.
size_t BaselineAttemptsFor(const verdict::Recurrence& recurrence);
// The finding of `copy` that corresponds to the failure.
verdict::Finding& CopyOf(const Failure& failure, verdict::Verdict& copy);
// A server that has not come as far as the loss has not lost less.
bool HasReached(const verdict::Verdict& other, const verdict::Finding& loss);
// Counts one attempt on the baseline in `finding`, which is a copy of the failure's and has the
// counts of the target. `comparison` is that of the failure's verdict with `other`.
void CountOnBaseline(const Failure& failure, const verdict::Verdict& other,
                     const FailureComparison& comparison, verdict::Finding& finding);

// Returns the attempts with the recurrence of each new failure, and decided again in its light.
// What only a signature or a supplied list accepts becomes a regression if the baseline steadily
// lacks it, or loses less.
std::vector<Attempt> Compared(std::span<const Attempt> attempts,
                              std::span<const verdict::Verdict> baseline, const Mode& mode);

// NextAttempt for a run that has a baseline. That gets one attempt unless `rules.is_alone`, and
// otherwise up to 20, the more the rarer the failure is, unless a rematch (rematch.h) follows.
// `compared` is the result of Compared.
// For an accepted failure, the baseline gets all its attempts at once.
Retry NextWithBaseline(std::span<const Attempt> compared,
                       std::span<const verdict::Verdict> baseline, const AttemptRules& rules);

// What each attempt on the baseline has shown so far, and none on the target.
// REQUIRES: both have made an attempt.
std::vector<verdict::Finding> PossibleFixes(std::span<const Attempt> attempts,
                                            std::span<const verdict::Verdict> baseline);
// Asks for the attempts that show what the target has fixed, once its own failures are settled.
// REQUIRES, for both: the target has made an attempt.
Retry NextForFixes(std::span<const Attempt> attempts, std::span<const verdict::Verdict> baseline);
// The harm that the baseline has shown five times in a row, and the target has as often lacked.
std::vector<verdict::Finding> FixesOf(std::span<const Attempt> attempts,
                                      std::span<const verdict::Verdict> baseline);

// For example "seen in 1 of 3 attempts, and in 1 of 12 on the baseline". It is empty if nothing
// was compared.
std::string CountsText(const verdict::Recurrence& recurrence);

// A sentence for each scenario with a race that the baseline shares, and one for all the others.
std::vector<std::string> BaselineNotices(const verdict::RunSummary& summary);

}  // namespace atrest::policy
