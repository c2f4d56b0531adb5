#include "harness/conformance/decide/policy/attempts.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {
namespace {

using verdict::Harm;
using verdict::Kind;

constexpr size_t kFlakyCasesMin = 3;
constexpr size_t kConfirmationsMax = 3;
constexpr size_t kDisturbedRepeatsMax = 2;
// Test clusters have short Raft timeouts, so a busy machine can spoil several attempts in a row.
constexpr size_t kElectionRepeatsMax = 4;
// A random kill may leave a store about which the model knows too little.
constexpr size_t kInconclusiveCaseAttemptsMax = 6;

// The gravest comes last.
enum class AttemptResult { kClean, kUnanswered, kFailed, kHarmed };

std::vector<Failure> DoubtfulFailuresOf(const verdict::Verdict& verdict, const Mode& mode) {
  std::vector<Failure> failures = NewFailuresOf(verdict);
  std::erase_if(failures, [&](const Failure& failure) { return !FailsRun(failure, mode); });
  return failures;
}

AttemptResult ResultOfAttempt(const verdict::Verdict& verdict, const Mode& mode) {
  AttemptResult result = AttemptResult::kClean;
  for (const Failure& failure : DoubtfulFailuresOf(verdict, mode)) {
    if (failure.is_violation() && CountsOnce(failure.finding())) return AttemptResult::kHarmed;
    result = std::max(result,
                      failure.is_violation() ? AttemptResult::kFailed : AttemptResult::kUnanswered);
  }
  return result;
}

bool IsExposure(const Failure& failure) {
  return verdict::HarmOf(failure.finding()) == Harm::kExposure;
}

// The files of a node may lag behind even when its cluster has lost something else for good.
bool IsLastingLoss(const Attempt& attempt, const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  return verdict::HarmOf(finding) == Harm::kLoss && finding.oracle != verdict::Oracle::kDisk &&
         attempt.lasting_losses.contains(finding.step);
}

bool WasReplaced(std::span<const Attempt> attempts, size_t index) {
  return index + 1 < attempts.size() && attempts[index + 1].reason != Retry::kAlone;
}

// The attempts that no other has replaced.
class CountedAttempts {
 public:
  CountedAttempts(std::span<const Attempt> attempts, const AttemptRules& rules)
      : attempts_(attempts), mode_(rules.mode), sightings_(rules.sightings) {
    for (size_t index = 0; index < attempts.size(); ++index) {
      if (WasReplaced(attempts, index)) continue;
      indices_.push_back(index);
      results_.push_back(ResultOfAttempt(attempts[index].verdict, mode_));
    }
  }

  // After the second attempt, the matter is open only for a failure that may yet get its sightings,
  // and for a generated case that no attempt has decided.
  bool AreEnough() const {
    const size_t seen = Count(AttemptResult::kFailed);
    const bool is_open = seen > 0 && !IsSeenEnough() && results_.size() - seen < kMissesMax;
    const bool may_be_decided = mode_.is_campaign &&
                                attempts_.back().verdict.kind == Kind::kUndecided &&
                                Count(AttemptResult::kUnanswered) == results_.size() &&
                                results_.size() < kInconclusiveCaseAttemptsMax;
    return results_.size() > 1 && !is_open && !may_be_decided;
  }

  // The index of the attempt whose verdict is reported.
  size_t Deciding() const {
    return Stays() ? Gravest() : IndexOf(std::ranges::min_element(results_));
  }

  // Of the failures that do not stay.
  verdict::Recurrence Outvoted() const {
    const size_t count = results_.size() - Count(AttemptResult::kClean);
    if (Stays() || count == 0) return {};
    return {.seen = count, .attempts = results_.size(), .is_outvoted = true};
  }

  // Of a failure that stays although an attempt was clean.
  verdict::Recurrence Unsteady() const {
    const size_t clean = Count(AttemptResult::kClean);
    if (!Stays() || clean == 0) return {};
    return {.seen = results_.size() - clean, .attempts = results_.size()};
  }

  // It is empty if only one attempt counts.
  std::string Sentence() const {
    if (results_.size() == 1) return "";
    if (Count(AttemptResult::kClean) == results_.size())
      return attempts_.front().verdict.scenario + " failed only as the baseline does.";
    const bool has_failed = std::ranges::max(results_) >= AttemptResult::kFailed;
    const size_t count = has_failed ? Count(AttemptResult::kFailed) + Count(AttemptResult::kHarmed)
                                    : Count(AttemptResult::kUnanswered);
    const verdict::Verdict& gravest = attempts_[Gravest()].verdict;
    const std::string text = gravest.scenario + (has_failed ? " failed" : " gave no answer") +
                             " in " + std::to_string(count) + " of " +
                             Counted(results_.size(), "attempt");
    const std::vector<Failure> failures = DoubtfulFailuresOf(gravest, mode_);
    if (!Stays() && !failures.empty())
      return text + ", which does not count: " + verdict::Summary(failures.front().finding());
    if (count > 1 || Count(AttemptResult::kHarmed) == 0) return text + ".";
    return text + ". A loss, an exposure or a panic counts even if it is seen only once.";
  }

 private:
  bool IsSeenEnough() const {
    return Count(AttemptResult::kHarmed) >= kSightingsOfHarm ||
           Count(AttemptResult::kFailed) >= sightings_;
  }
  bool Stays() const { return IsSeenEnough() || Count(AttemptResult::kClean) == 0; }
  size_t Count(AttemptResult result) const {
    return static_cast<size_t>(std::ranges::count(results_, result));
  }
  size_t IndexOf(std::vector<AttemptResult>::const_iterator result) const {
    return indices_[static_cast<size_t>(result - results_.begin())];
  }
  size_t Gravest() const { return IndexOf(std::ranges::max_element(results_)); }

  std::span<const Attempt> attempts_;
  Mode mode_;
  size_t sightings_;
  std::vector<size_t> indices_;
  std::vector<AttemptResult> results_;
};

// A generated case goes on after a violation, so its primary finding says only how it has ended.
Failure LeadingFailure(const verdict::Verdict& verdict, const Mode& mode) {
  const std::vector<Failure> failures = DoubtfulFailuresOf(verdict, mode);
  return mode.is_campaign && !failures.empty() ? failures.front() : Failure(verdict);
}

// A stalled machine costs a cluster its leader, and the exact expectations of compatibility are
// those of a run without that. What the other suites ask for has to hold through any election.
// In any suite, a new failure after a disturbance counts once it has been seen twice.
Retry RetryForDisturbance(std::span<const Attempt> attempts, const Mode& mode) {
  const Attempt& last = attempts.back();
  const verdict::Verdict& verdict = last.verdict;
  const Failure leading = LeadingFailure(verdict, mode);
  if (leading.kind() != Kind::kFail && leading.kind() != Kind::kUndecided) return Retry::kNone;
  // The saved run then keeps the evidence.
  if (std::ranges::any_of(NewFailuresOf(verdict), IsExposure)) return Retry::kNone;
  if (leading.is_new() && IsLastingLoss(last, leading)) return Retry::kNone;
  size_t repeats = 0;
  bool was_seen = false;
  for (size_t at = attempts.size() - 1; at > 0; --at, ++repeats) {
    const Retry reason = attempts[at].reason;
    if (reason != Retry::kAfterElection && reason != Retry::kAfterDisturbance) break;
    was_seen = was_seen || IsSameHarm(LeadingFailure(attempts[at - 1].verdict, mode).finding(),
                                      leading.finding());
  }
  // A leader that is deposed takes the acknowledgements along that it has not yet replicated.
  const bool needs_leader = verdict.suite == verdict::Suite::kCompatibility ||
                            (leading.finding().check == verdict::Check::kKeptState && !was_seen);
  if (IsTolerated(leading, mode) && DoubtfulFailuresOf(verdict, mode).empty()) return Retry::kNone;
  if (last.lost_leader && needs_leader)
    return repeats < kElectionRepeatsMax ? Retry::kAfterElection : Retry::kNone;
  const bool is_doubtful = !last.disturbance.empty() && !was_seen && leading.is_new();
  return is_doubtful && repeats < kDisturbedRepeatsMax ? Retry::kAfterDisturbance : Retry::kNone;
}

// The line for the trace that says why `replaced` was followed by an attempt with this reason.
std::string WhyReplaced(const Attempt& replaced, Retry reason) {
  const std::string& message = replaced.verdict.primary.message;
  if (reason == Retry::kAfterElection)
    return "in an earlier attempt a leader lost its role unasked: " + message;
  if (reason == Retry::kAfterDisturbance)
    return "an earlier attempt was disturbed (" + replaced.disturbance + "): " + message;
  return reason == Retry::kMorePatiently ? "a first attempt timed out: " + message : "";
}

// The report of a campaign shows the replaced attempt itself, with what is outvoted in it.
void KeepHarm(const Attempt& replaced, size_t attempts, const Mode& mode,
              verdict::Verdict& verdict) {
  const bool was_disturbed = replaced.lost_leader || !replaced.disturbance.empty();
  for (const Failure& failure : NewFailuresOf(replaced.verdict)) {
    const bool may_be_late = was_disturbed && !IsExposure(failure) &&
                             !verdict::IsPanic(failure.finding()) &&
                             !IsLastingLoss(replaced, failure);
    const auto is_same = [&](const Failure& other) {
      return verdict::IsSameKind(other.finding(), failure.finding()) &&
             (may_be_late || !other.is_flaky());
    };
    if (!failure.is_violation() || !CountsOnce(failure.finding()) ||
        std::ranges::any_of(FailuresOf(verdict), is_same))
      continue;
    if (may_be_late && !std::ranges::contains(verdict.unchecked, kUnconfirmedLoss))
      verdict.unchecked.emplace_back(kUnconfirmedLoss);
    if (may_be_late && mode.is_campaign) continue;
    verdict::Finding& kept = verdict.findings.emplace_back(failure.finding());
    kept.suite = failure.suite();
    if (may_be_late) kept.recurrence = {.seen = 1, .attempts = attempts, .is_outvoted = true};
  }
}

// A known defect that has returned is one cause, in whichever form it shows.
std::set<std::string> DoubtfulCausesOf(const verdict::Verdict& verdict, const Mode& mode) {
  std::set<std::string> causes;
  for (const Failure& failure : DoubtfulFailuresOf(verdict, mode)) {
    const verdict::Finding& finding = failure.finding();
    const bool has_returned = !finding.defect.empty() && finding.recurrence.baseline_attempts > 0;
    causes.insert(has_returned ? finding.defect : CauseKeyOf(failure));
  }
  return causes;
}

bool IsCostly(const verdict::Verdict& verdict) { return verdict.enumeration || verdict.timeline; }

// The indices of the verdicts that are not clean, the gravest and then the cheapest first.
std::vector<size_t> DoubtfulVerdicts(const verdict::RunSummary& summary) {
  std::vector<size_t> indices;
  for (const AttemptResult wanted :
       {AttemptResult::kHarmed, AttemptResult::kFailed, AttemptResult::kUnanswered}) {
    const std::ptrdiff_t first = std::ssize(indices);
    for (size_t index = 0; index < summary.verdicts.size(); ++index) {
      if (ResultOfAttempt(summary.verdicts[index], ModeOf(summary)) == wanted)
        indices.push_back(index);
    }
    std::stable_partition(indices.begin() + first, indices.end(),
                          [&](size_t index) { return !IsCostly(summary.verdicts[index]); });
  }
  return indices;
}

}  // namespace

bool CountsOnce(const verdict::Finding& finding) {
  return verdict::HarmOf(finding) != Harm::kNone || verdict::IsPanic(finding);
}

// Harm that has shown in each of a few attempts may be rarer in the shrunk scenario.
size_t AttemptsToRepeat(bool counts_once, const verdict::Recurrence& recurrence) {
  constexpr size_t kSteadyAttempts = 5;
  if (!counts_once) return recurrence.is_race() ? kSteadyAttempts : 1;
  if (recurrence.is_race()) return 4 * kSteadyAttempts;
  return recurrence.seen < kSteadyAttempts ? 2 * kSteadyAttempts : kSteadyAttempts;
}

Retry NextAttempt(std::span<const Attempt> attempts, const AttemptRules& rules) {
  if (const Retry retry = RetryForDisturbance(attempts, rules.mode); retry != Retry::kNone)
    return retry;
  if (rules.is_alone)
    return CountedAttempts(attempts, rules).AreEnough() ? Retry::kNone : Retry::kAlone;
  const auto made = [&](Retry reason) {
    return static_cast<size_t>(std::ranges::count(attempts, reason, &Attempt::reason));
  };
  const verdict::Verdict& last = attempts.back().verdict;
  if (last.kind == Kind::kTimeout) {
    const bool is_harmed = ResultOfAttempt(last, rules.mode) == AttemptResult::kHarmed;
    const bool is_believed = rules.trusts_timeouts || !last.primary.known.empty() || is_harmed ||
                             made(Retry::kMorePatiently) > 0;
    return is_believed ? Retry::kNone : Retry::kMorePatiently;
  }
  if (last.obstacle == verdict::Obstacle::kUnreached) {
    const bool may_yet_reach = made(Retry::kForEffect) + 1 < kEffectAttemptsMax &&
                               ResultOfAttempt(last, rules.mode) == AttemptResult::kClean;
    return may_yet_reach ? Retry::kForEffect : Retry::kNone;
  }
  const bool may_yet_show = made(Retry::kForRace) + 1 < rules.race_attempts &&
                            verdict::IsPass(last) &&
                            ResultOfAttempt(last, rules.mode) == AttemptResult::kClean;
  return may_yet_show ? Retry::kForRace : Retry::kNone;
}

verdict::Verdict VerdictOfAttempts(std::span<const Attempt> attempts, const AttemptRules& rules) {
  const CountedAttempts counted(attempts, rules);
  const size_t deciding = counted.Deciding();
  verdict::Verdict verdict = attempts[deciding].verdict;
  verdict.attempts = counted.Sentence();
  if (verdict::IsPass(verdict)) verdict.primary.recurrence = counted.Outvoted();
  // A list that is made from this run must not demand the failure.
  if (verdict::IsFailure(verdict) && verdict.primary.recurrence.attempts == 0 &&
      verdict.primary.known.empty())
    verdict.primary.recurrence = counted.Unsteady();
  for (size_t at = deciding; at > 0 && WasReplaced(attempts, at - 1); --at) {
    const std::string why = WhyReplaced(attempts[at - 1], attempts[at].reason);
    if (!why.empty()) verdict::PrependRemark(why, verdict);
  }
  for (size_t at = 0; at < attempts.size(); ++at) {
    if (WasReplaced(attempts, at)) KeepHarm(attempts[at], attempts.size(), rules.mode, verdict);
  }
  return verdict;
}

std::vector<verdict::Verdict> AllVerdicts(std::span<const Attempt> attempts,
                                          const AttemptRules& rules) {
  std::vector<verdict::Verdict> verdicts = {VerdictOfAttempts(attempts, rules)};
  const size_t deciding = CountedAttempts(attempts, rules).Deciding();
  for (size_t at = 0; at < attempts.size(); ++at) {
    if (at == deciding) continue;
    verdict::Verdict& other = verdicts.emplace_back(attempts[at].verdict);
    if (WasReplaced(attempts, at))
      other.attempts = WhyReplaced(attempts[at], attempts[at + 1].reason);
    const auto outvote = [&](verdict::Finding& finding) {
      const bool is_certain = (CountsOnce(finding) || finding.recurrence.seen > 1) &&
                              Failure(other, finding).is_violation();
      finding.recurrence.is_outvoted =
          FailsRun({other, finding}, rules.mode) && (WasReplaced(attempts, at) || !is_certain);
    };
    outvote(other.primary);
    std::ranges::for_each(other.findings, outvote);
  }
  return verdicts;
}

bool AddsUp(const Failure& failure) {
  return failure.finding().recurrence.is_outvoted && failure.is_violation() &&
         failure.verdict().attempts.empty();
}

verdict::Rule RuleOfFlaky(verdict::Recurrence recurrence, size_t cases, bool is_in_baseline) {
  recurrence.is_outvoted = cases < kFlakyCasesMin || is_in_baseline;
  return RuleOfRepeated(Kind::kFail, recurrence);
}

std::vector<Failure> RegressionsOf(const verdict::Verdict& verdict, const Mode& mode) {
  std::vector<Failure> failures = NewFailuresOf(verdict);
  std::erase_if(failures, [&](const Failure& failure) {
    return RuleOf(failure, mode) != verdict::Rule::kRegression;
  });
  return failures;
}

void ConfirmFailures(const Confirm& confirm, verdict::RunSummary& summary) {
  const Mode mode = ModeOf(summary);
  std::set<std::string> confirmed_causes;
  size_t confirmations = 0;
  size_t unrepeated = 0;
  bool has_regression = false;
  for (const size_t index : DoubtfulVerdicts(summary)) {
    verdict::Verdict& verdict = summary.verdicts[index];
    if (confirmations == kConfirmationsMax || (has_regression && IsCostly(verdict)) ||
        std::ranges::includes(confirmed_causes, DoubtfulCausesOf(verdict, mode))) {
      ++unrepeated;
      continue;
    }
    std::optional<verdict::Verdict> confirmed = confirm(index);
    if (!confirmed) return;
    verdict = *std::move(confirmed);
    if (!verdict.attempts.empty()) summary.notices.push_back(verdict.attempts);
    if (ResultOfAttempt(verdict, mode) == AttemptResult::kClean) continue;
    ++confirmations;
    has_regression = has_regression || !RegressionsOf(verdict, mode).empty();
    confirmed_causes.merge(DoubtfulCausesOf(verdict, mode));
  }
  if (unrepeated > 0) {
    summary.notices.push_back("The outcome was then certain, so atrest did not repeat " +
                              Counted(unrepeated, "other scenario") + ".");
  }
}

}  // namespace atrest::policy
