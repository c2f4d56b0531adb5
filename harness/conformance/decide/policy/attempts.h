// When a scenario is run again, and what its attempts amount to. A busy machine can make a correct
// server fail, but it cannot put a secret on the disk.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// Why an attempt is made. The reasons before kAlone make it replace the attempt before it.
enum class Retry {
  kNone,
  kAfterElection,
  kAfterDisturbance,
  kMorePatiently,
  kForEffect,
  kForRace,
  kAlone,
  kOnBaseline
};

inline constexpr size_t kRaceAttemptsMax = 3;
inline constexpr size_t kEffectAttemptsMax = 3;  // For a step that has missed its stated effect.
inline constexpr char kUnconfirmedLoss[] =
    "A disturbed attempt lacked data that may only have been late, so it was repeated.";

struct Attempt {
  verdict::Verdict verdict;  // It is decided.
  Retry reason = Retry::kNone;
  bool lost_leader = false;              // A leader lost its role although no step asked for that.
  std::string disturbance = {};          // What else the driver has noticed; empty if nothing.
  std::set<size_t> lasting_losses = {};  // The steps whose losses have outlasted that.
};

// A finding counts if it is seen so often before kMissesMax attempts have missed it.
inline constexpr size_t kSightingsOfHarm = 1;
inline constexpr size_t kSightingsOfViolation = 2;
inline constexpr size_t kSightingsOfDifference = 5;  // Of two servers, if no oracle faults either.
inline constexpr size_t kMissesMax = 2;

struct AttemptRules {
  Mode mode = {};
  bool trusts_timeouts = false;  // More patience has not helped in another scenario.
  size_t race_attempts = 1;      // So many are made of a pass, if a race is sought.
  bool is_alone = false;         // It is being confirmed, which a run does after all others.
  size_t sightings = kSightingsOfViolation;  // For the failures to which CountsOnce does not apply.
  size_t attempts_min = 0;   // So many measure its rate for a baseline, if that is more than usual.
  bool seeks_fixes = false;  // The baseline is tried even if nothing has failed.
  // If it is set, a regression that is being confirmed gets a rematch (rematch.h).
  std::function<bool()> has_time_for_rematch = {};
};

// Whether it is a loss, an exposure or a panic, which count even if they are seen only once.
bool CountsOnce(const verdict::Finding& finding);

// How often the command and the file that repeat a failure must try, since it may be a race.
size_t AttemptsToRepeat(bool counts_once, const verdict::Recurrence& recurrence);

// Returns kNone if the matter is settled, which it is at the latest after five attempts for each
// of `race_attempts`, and ten more.
// REQUIRES: there is at least one attempt.
Retry NextAttempt(std::span<const Attempt> attempts, const AttemptRules& rules);

// Of the attempts that were not replaced, a failure stays if it has enough sightings, or if none is
// clean. Of a replaced attempt, a loss, an exposure and a panic stay as additional findings. A loss
// that has not outlasted a disturbance is outvoted there, and gives a note.
verdict::Verdict VerdictOfAttempts(std::span<const Attempt> attempts, const AttemptRules& rules);

// The same rule for a report that shows what every attempt has seen. The verdict of all attempts
// comes first. In the others, each failure that does not count is marked as outvoted. A replaced
// verdict says in its member `attempts` why it was replaced.
std::vector<verdict::Verdict> AllVerdicts(std::span<const Attempt> attempts,
                                          const AttemptRules& rules);

// Whether a failure of such a verdict is flaky, but neither a timeout nor due to a disturbance.
bool AddsUp(const Failure& failure);
// The rule for a flaky failure that adds up in so many cases of a campaign. With `is_in_baseline`,
// another case has shown it there.
verdict::Rule RuleOfFlaky(verdict::Recurrence recurrence, size_t cases, bool is_in_baseline);

// The failures that fail the run because the baseline lacks them.
std::vector<Failure> RegressionsOf(const verdict::Verdict& verdict, const Mode& mode);

// Makes the further attempts at the scenario of the verdict with this index, alone, and returns the
// verdict of all of them. There is no result if the run must end.
using Confirm = std::function<std::optional<verdict::Verdict>(size_t index)>;

// Confirms each scenario with a new failure or without an answer, the gravest first. Once a few
// have stayed, the outcome of the run is certain, and the others stay without being repeated. After
// a regression, that also holds for exhaustive tests and crash workloads, whose repetitions cost
// the most.
void ConfirmFailures(const Confirm& confirm, verdict::RunSummary& summary);

}  // namespace atrest::policy
