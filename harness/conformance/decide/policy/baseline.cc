#include "harness/conformance/decide/policy/baseline.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/failed_case.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

// So many attempts measure the rate of a failure.
constexpr size_t kAttemptsForRate = 3;
// For a failure that has shown once, twice and three times in them. Whatever the rate of a race
// that both servers have, it is then taken for a regression in less than 2% of the cases that can
// show it.
constexpr size_t kBaselineAttempts[kAttemptsForRate] = {20, 10, 5};
constexpr size_t kFlakyBaselineAttempts = 10;

// A campaign can do without one of its cases, but a run must answer each scenario.
bool IsForBaseline(const Failure& failure, const Mode& mode) {
  return failure.is_violation() || mode.is_campaign;
}

// The violations that fail no run only on our word. A baseline must confirm them.
std::vector<Failure> AcceptedByAtrest(const Verdict& verdict, const Mode& mode) {
  std::vector<Failure> accepted = FailuresOf(verdict);
  std::erase_if(accepted, [&](const Failure& failure) {
    const verdict::Rule rule = RuleOf(failure, mode);
    return !failure.is_violation() ||
           !(rule == verdict::Rule::kKnownDefect ||
             (rule == verdict::Rule::kListed && failure.finding().listing.is_supplied));
  });
  return accepted;
}

// A run has hundreds of the other known failures, whose places and sizes depend on timing. So they
// are compared by their kind, and must show every time.
bool IsComparedBySize(const verdict::Finding& known) {
  return known.accepted_by == verdict::Rule::kKnownDefect &&
         std::ranges::any_of(known.impacts, verdict::IsLoss);
}

bool ShowsKnown(const Verdict& own, const verdict::Finding& known, const Verdict& other) {
  const auto is_alike = [&](const verdict::Finding& seen) {
    return seen.requirement == known.requirement && seen.symptom == known.symptom;
  };
  if (!IsComparedBySize(known) &&
      (std::ranges::any_of(FailuresOf(other), is_alike, &Failure::finding) ||
       std::ranges::any_of(other.survey, is_alike)))
    return true;
  return FailureComparison(own, other).RecursInSize(known);
}

bool HasAtSameChange(const Failure& race, const Verdict& other) {
  const Verdict sooner = UpToNextChange(other, race.finding().step);
  const FailureComparison comparison(race.verdict(), sooner);
  return comparison.RecursInSize(race.finding()) || comparison.LosesAsMany(race.finding());
}

// What `other` did in the step of the finding, and how it ended.
std::string ConductOf(const Verdict& other, const verdict::Finding& finding) {
  std::string text;
  const size_t lines =
      finding.failed_case ? 0 : std::min(other.trace.size(), other.trace_steps.size());
  for (size_t i = 0; i < lines; ++i) {
    if (other.trace_steps[i] != finding.step + 1 || !text.empty()) continue;
    text = "Its step " + std::to_string(finding.step + 1) + " was: " + other.trace[i] + ". ";
  }
  if (verdict::IsPass(other)) return text + "It passed.";
  if (!Failure(other).is_violation()) return text + "It gave no answer: " + other.primary.message;
  const bool has_steps = !other.primary.crash && !other.primary.failed_case;
  const std::string& trigger = other.primary.trigger;
  const bool names_damage = other.primary.oracle == verdict::Oracle::kExperiment;
  return text + "It failed" +
         (has_steps ? " in step " + std::to_string(other.primary.step + 1) : "") +
         (names_damage && !trigger.empty() ? " (" + trigger + ")" : "") + ": " +
         verdict::Summary(other.primary);
}

// How often the baseline must lack a known failure; 0 if no number is enough.
size_t AttemptsToRefute(const verdict::Finding& known, const verdict::Recurrence& counts,
                        const Mode& mode) {
  if (mode.has_returned && mode.has_returned(known.defect)) return 1;
  if (IsComparedBySize(known)) return BaselineAttemptsFor(counts);
  return counts.seen == counts.attempts ? kFlakyBaselineAttempts : 0;
}

// Known races would lead to ever more attempts, so a failure of a later attempt must have recurred.
void ChallengeKnown(const Verdict& own, std::span<const Attempt> attempts,
                    std::span<const Verdict> baseline, const Mode& mode, Verdict& counted) {
  for (const Failure& failure : AcceptedByAtrest(own, mode)) {
    const verdict::Finding& known = failure.finding();
    verdict::Recurrence recurrence{.attempts = attempts.size()};
    for (const Attempt& attempt : attempts)
      recurrence.seen += ShowsKnown(own, known, attempt.verdict) ? 1 : 0;
    if (recurrence.seen < 2 && &own != &attempts.front().verdict) continue;
    std::set<std::vector<size_t>> sizes;
    for (const Verdict& other : baseline) {
      const FailureComparison comparison(own, other);
      const bool recurs = ShowsKnown(own, known, other) || comparison.IsAboutEarlierLoss(known) ||
                          (recurrence.seen < attempts.size() && comparison.LosesAsMany(known));
      if (!recurs && !HasReached(other, known)) continue;
      ++recurrence.baseline_attempts;
      recurrence.baseline_seen += recurs ? 1 : 0;
      if (IsComparedBySize(known)) sizes.insert(SizesOfHarm(known, other));
    }
    verdict::Finding& finding = CopyOf(failure, counted);
    finding.recurrence = recurrence;
    // If the size varies on both sides, one of them has the largest by chance.
    const bool is_steady = sizes.size() == 1 || recurrence.seen == recurrence.attempts;
    const bool may_be_late = recurrence.seen < 2 && !attempts.front().disturbance.empty();
    if (recurrence.baseline_seen > 0 || !is_steady || may_be_late ||
        recurrence.baseline_attempts < AttemptsToRefute(known, recurrence, mode))
      continue;
    finding.known.clear();
    finding.on_baseline = ConductOf(baseline.front(), known);
    finding.listing = {};
    finding.has_signature = false;
    finding.beyond_baseline =
        IsComparedBySize(known)
            ? "the baseline loses less"
            : "the failure is a known one of this release, but the baseline does not have it";
  }
}

bool HasUnconfirmed(std::span<const Attempt> compared, size_t baseline_attempts, const Mode& mode) {
  for (const Attempt& attempt : compared) {
    for (const Failure& known : AcceptedByAtrest(attempt.verdict, mode)) {
      const verdict::Recurrence& counts = known.finding().recurrence;
      if (baseline_attempts == 0) return true;
      if (counts.attempts > 0 && counts.baseline_seen == 0 &&
          counts.baseline_attempts < AttemptsToRefute(known.finding(), counts, mode) &&
          baseline_attempts - counts.baseline_attempts < kBaselineTimeoutsMax)
        return true;
    }
  }
  return false;
}

// A campaign adds such failures up, which is right only if the baseline lacks them.
bool HasFlakyViolation(std::span<const Attempt> compared, const AttemptRules& rules) {
  return rules.mode.is_campaign && rules.is_alone &&
         std::ranges::any_of(AllVerdicts(compared, rules), [](const Verdict& verdict) {
           return std::ranges::any_of(FailuresOf(verdict), AddsUp);
         });
}

Verdict WithRecurrences(const Verdict& own, std::span<const Attempt> attempts,
                        std::span<const Verdict> baseline, const Mode& mode) {
  const std::vector<Failure> failures = NewFailuresOf(own);
  Verdict counted = own;
  if (!baseline.empty()) ChallengeKnown(own, attempts, baseline, mode, counted);
  if (failures.empty()) return counted;
  for (const Failure& failure : failures)
    CopyOf(failure, counted).recurrence = {.attempts = attempts.size()};
  for (const Attempt& attempt : attempts) {
    const FailureComparison comparison(own, attempt.verdict);
    for (const Failure& failure : failures)
      CopyOf(failure, counted).recurrence.seen += comparison.Covers(failure) ? 1 : 0;
  }
  for (const Verdict& other : baseline) {
    const FailureComparison comparison(own, other);
    for (const Failure& failure : failures) {
      if (IsForBaseline(failure, mode))
        CountOnBaseline(failure, other, comparison, CopyOf(failure, counted));
    }
  }
  return Decide(counted, {}, {.kind = Question::Kind::kRepetition});
}

// A target that has failed sooner, or that has the same kind of failure, has fixed nothing.
bool Lacks(const Verdict& own, const verdict::Finding& finding, const Verdict& baseline) {
  const auto subject_of = [](const verdict::Finding& it) {
    return it.failed_case ? it.failed_case->subject : "";
  };
  const auto is_alike = [&](const verdict::Finding& seen) {
    // The cases of an exhaustive test are independent, but within one any harm may hide another.
    if (!subject_of(seen).empty() && !subject_of(finding).empty()) {
      if (subject_of(seen) != subject_of(finding)) return false;
      if (verdict::HasEffect(seen)) return true;
    }
    return (seen.requirement == finding.requirement && seen.symptom == finding.symptom) ||
           std::ranges::any_of(seen.impacts, [&](const verdict::Impact& impact) {
             return impact.effect != verdict::Effect::kNone &&
                    std::ranges::count(finding.impacts, impact.effect, &verdict::Impact::effect) >
                        0;
           });
  };
  // A workload that fails without a crash is not taken through any.
  if (finding.crash && verdict::IsFailure(own) && !own.primary.crash) return false;
  // Each crash state has a store of its own, so a workload has the same effect for many reasons.
  const bool has_it = finding.crash
                          ? FailureComparison(baseline, own).HarmsAtSameCrash(finding)
                          : std::ranges::any_of(FailuresOf(own), is_alike, &Failure::finding) ||
                                std::ranges::any_of(own.survey, is_alike);
  return HasReached(own, finding) && !own.unobserved && !has_it &&
         !FailureComparison(baseline, own).IsAboutEarlierLoss(finding);
}

}  // namespace

std::vector<verdict::Finding> PossibleFixes(std::span<const Attempt> attempts,
                                            std::span<const Verdict> baseline) {
  std::vector<verdict::Finding> fixes;
  const Verdict& first = baseline.front();
  for (const Failure& failure : FailuresOf(first)) {
    const verdict::Finding& finding = failure.finding();
    const auto shows = [&](const Verdict& other) { return ShowsKnown(first, finding, other); };
    const auto lacks = [&](const Attempt& own) {
      const bool fails_otherwise = failure.is_primary() && !finding.crash && !finding.failed_case &&
                                   verdict::IsFailure(own.verdict);
      return !fails_otherwise && Lacks(own.verdict, finding, first);
    };
    if (failure.is_violation() && !finding.is_harmless && !finding.is_layout &&
        std::ranges::all_of(attempts, lacks) && std::ranges::all_of(baseline.subspan(1), shows))
      fixes.push_back(finding);
  }
  return fixes;
}

// Of more attempts, the misses count first.
size_t BaselineAttemptsFor(const verdict::Recurrence& recurrence) {
  const size_t misses = std::min(recurrence.attempts - recurrence.seen, kAttemptsForRate - 1);
  return kBaselineAttempts[std::clamp<size_t>(recurrence.seen, 1, kAttemptsForRate - misses) - 1];
}

verdict::Finding& CopyOf(const Failure& failure, Verdict& copy) {
  if (failure.is_primary()) return copy.primary;
  return copy.findings[static_cast<size_t>(&failure.finding() - failure.verdict().findings.data())];
}

bool HasReached(const Verdict& other, const verdict::Finding& loss) {
  if (other.kind != verdict::Kind::kFail) return other.kind == verdict::Kind::kPass;
  const verdict::Finding& end = other.primary;
  // A start that was refused, or a crash, has ended all histories of its store.
  const auto ends_store = [](const verdict::Finding& finding) {
    const auto is_of_stream = [](const verdict::Impact& impact) { return !impact.stream.empty(); };
    return finding.failed_case && finding.oracle != verdict::Oracle::kDisk &&
           finding.oracle != verdict::Oracle::kControl &&
           std::ranges::none_of(finding.impacts, is_of_stream);
  };
  if (!ends_store(loss) && std::ranges::any_of(FailuresOf(other), ends_store, &Failure::finding))
    return false;
  return end.crash || end.failed_case || end.oracle == verdict::Oracle::kDisk ||
         IsHeldToEnd(end.check) || end.step >= loss.step;
}

void CountOnBaseline(const Failure& failure, const Verdict& other,
                     const FailureComparison& comparison, verdict::Finding& finding) {
  verdict::Recurrence& counts = finding.recurrence;
  ++counts.baseline_attempts;
  const bool is_same_race = counts.seen < counts.attempts && comparison.CoversInSize(failure) &&
                            HasAtSameChange(failure, other);
  if (finding.on_baseline.empty()) finding.on_baseline = ConductOf(other, finding);
  if (!is_same_race && !comparison.Recurs(failure)) {
    if (!comparison.IsAboutEarlierLoss(finding)) return;
    finding.on_baseline = kLostEarlier;
  }
  const std::string excess = is_same_race ? "" : comparison.ExcessOf(failure);
  if (excess.empty()) ++counts.baseline_seen;
  finding.beyond_baseline = counts.baseline_seen > 0 ? "" : excess;
}

Retry NextForFixes(std::span<const Attempt> attempts, std::span<const Verdict> baseline) {
  const Verdict& first = attempts.front().verdict;
  if (!verdict::IsPass(first) && first.kind != verdict::Kind::kFail) return Retry::kNone;
  if (baseline.empty()) return Retry::kOnBaseline;
  if (std::min(attempts.size(), baseline.size()) >= kSightingsOfDifference ||
      PossibleFixes(attempts, baseline).empty())
    return Retry::kNone;
  return baseline.size() <= attempts.size() ? Retry::kOnBaseline : Retry::kAlone;
}

std::vector<verdict::Finding> FixesOf(std::span<const Attempt> attempts,
                                      std::span<const Verdict> baseline) {
  if (std::min(attempts.size(), baseline.size()) < kSightingsOfDifference) return {};
  return PossibleFixes(attempts, baseline);
}

std::vector<Attempt> Compared(std::span<const Attempt> attempts, std::span<const Verdict> baseline,
                              const Mode& mode) {
  std::vector<Attempt> compared(attempts.begin(), attempts.end());
  if (attempts.size() + baseline.size() == 1) return compared;
  for (size_t i = 0; i < attempts.size(); ++i)
    compared[i].verdict = WithRecurrences(attempts[i].verdict, attempts, baseline, mode);
  return compared;
}

Retry NextWithBaseline(std::span<const Attempt> compared, std::span<const Verdict> baseline,
                       const AttemptRules& rules) {
  if (const Retry own = NextAttempt(compared, rules); own != Retry::kNone) return own;
  const Verdict verdict = VerdictOfAttempts(compared, rules);
  bool has_violation = HasUnconfirmed(compared, baseline.size(), rules.mode);
  size_t wanted = has_violation ? baseline.size() + 1 : 0;
  if (HasFlakyViolation(compared, rules)) wanted = std::max(wanted, kFlakyBaselineAttempts);
  for (const Failure& failure : NewFailuresOf(verdict)) {
    if (!FailsRun(failure, rules.mode) || !IsForBaseline(failure, rules.mode)) continue;
    const bool is_last = rules.is_alone && !rules.has_time_for_rematch;
    wanted = std::max(wanted, is_last ? BaselineAttemptsFor(failure.finding().recurrence) : 1);
    has_violation = has_violation || failure.is_violation();
  }
  const auto timeouts = std::ranges::count(baseline, verdict::Kind::kTimeout, &Verdict::kind);
  if (baseline.size() >= wanted || std::cmp_greater_equal(timeouts, kBaselineTimeoutsMax))
    return Retry::kNone;
  // Most failures are settled by the baseline's first attempt, and need no measure of their rate.
  const bool lacks_rate =
      has_violation && compared.size() < std::max(kAttemptsForRate, rules.attempts_min);
  return lacks_rate && !baseline.empty() ? Retry::kAlone : Retry::kOnBaseline;
}

std::string CountsText(const verdict::Recurrence& recurrence) {
  if (recurrence.attempts == 0) return "";
  std::string text = "seen in " + std::to_string(recurrence.seen) + " of " +
                     Counted(recurrence.attempts, "attempt");
  if (recurrence.baseline_attempts == 0) return text;
  return text + ", and in " + std::to_string(recurrence.baseline_seen) + " of " +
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
      notices.push_back(verdict.scenario + " has a race, " +
                        CountsText(race->finding().recurrence) + ".");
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
