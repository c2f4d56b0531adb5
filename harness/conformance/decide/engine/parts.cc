#include "harness/conformance/decide/engine/parts.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/base/halves.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"
#include "reference/base/assign.h"

namespace atrest::engine {
namespace {

using policy::Attempt;
using policy::Retry;
using verdict::Finding;
using verdict::Kind;
using verdict::Verdict;

// Further findings that fail the run stay as they were seen.
constexpr size_t kConfirmedMax = 8;
// Further findings are not executed again, so that repetitions cannot add new ones for ever.
constexpr size_t kExaminedMax = 64;
constexpr size_t kTriesAlone = 2;
// The search for several companions ends after so many executions.
constexpr size_t kShrinkingExecutionsMax = 16;

// The target refuses the change or cannot make it, which is an answer too.
bool LacksChange(const Verdict& verdict) {
  return verdict.obstacle == verdict::Obstacle::kMissingFeature ||
         verdict.obstacle == verdict::Obstacle::kUnimplemented;
}

bool IsAnswered(const Verdict& verdict) {
  return verdict.kind == Kind::kPass || verdict.kind == Kind::kFail ||
         (verdict.kind == Kind::kSkipped && LacksChange(verdict));
}

std::optional<Finding> ViolationWith(const std::string& cause, const Verdict& verdict) {
  const std::vector<Finding> all = ViolationsOf(verdict);
  const auto found = std::ranges::find_if(all, [&](const Finding& finding) {
    return finding.cause == cause && !finding.recurrence.is_outvoted;
  });
  return found == all.end() ? std::nullopt : std::optional(*found);
}

// A difference that no model faults is chance in one case or another of many, so it recurs only in
// the same case.
std::optional<Finding> RecurrenceOf(const Finding& first, const Verdict& verdict) {
  const std::string& subject = first.failed_case->subject;
  const auto is_in_subject = [&](const Finding& seen) {
    return seen.cause == first.cause && seen.failed_case->subject == subject;
  };
  const bool is_elsewhere = first.oracle == verdict::Oracle::kControl && !subject.empty() &&
                            std::ranges::none_of(verdict.survey, is_in_subject);
  return is_elsewhere ? std::nullopt : ViolationWith(first.cause, verdict);
}

Members CasesOf(const std::vector<Finding>& findings) {
  Members members;
  for (const Finding& finding : findings) {
    const verdict::FailedCase& its = *finding.failed_case;
    if (its.subject.empty()) members.append_range(its.members);
    if (!its.subject.empty()) members.push_back(its.subject);
  }
  return members;
}

// A baseline may know cases that the target leaves out, or in which a step does nothing there.
bool HasPerformed(const Verdict& verdict, const Members& members) {
  if (!verdict.enumeration) return true;
  const verdict::Effects& effects = verdict.enumeration->effects;
  return effects.effective + effects.unconfirmed >= std::set(std::from_range, members).size();
}

// One execution in which a finding was seen.
struct Sighting {
  Finding finding;
  Members members;
  std::vector<Finding> survey;  // All harm of its kind in these members.
  bool has_recurred = false;    // An earlier execution has shown it too.
};

Sighting SightingIn(const Verdict& verdict, Finding finding, Members members) {
  Sighting sighting{std::move(finding), std::move(members), {}};
  for (const Finding& seen : verdict.survey) {
    const bool is_member = sighting.members.empty() ||
                           std::ranges::contains(sighting.members, seen.failed_case->subject);
    if (is_member && seen.cause == sighting.finding.cause) sighting.survey.push_back(seen);
  }
  return sighting;
}

class PartSettler {
 public:
  PartSettler(const Plan& plan, const Parts& parts) : plan_(plan), parts_(parts) {}

  Result<Verdict> Run() {
    ATREST_TRY(AttemptWhole());
    if (plan_.has_baseline && !rules_.is_alone) CompareOnce();
    findings_ = ViolationsOf(whole_);
    for (current_ = 0; current_ < std::min(findings_.size(), kExaminedMax); ++current_) {
      if (runner::Interruption::Signal() != 0) break;
      Finding examined = Examined(findings_[current_]);
      if (FailsRun(examined)) ++confirmed_;
      findings_[current_] = std::move(examined);
    }
    Verdict verdict = WithViolations(std::move(whole_), std::move(findings_));
    if (rules_.seeks_fixes && confirmed_ == 0) verdict.fixes = FixesBeside(verdict);
    if (rules_.is_alone && verdict.attempts.empty())
      verdict.attempts = verdict.scenario + " was repeated alone.";
    parts_.report(verdict);
    return verdict;
  }

 private:
  // The whole is repeated only in search of a race, or for lack of an answer.
  Status AttemptWhole() {
    const auto first_rules = [this](const Verdict& latest) {
      policy::AttemptRules rules = rules_ = plan_.rules(latest);
      rules.is_alone = rules.seeks_fixes = false;
      return rules;
    };
    ATREST_ASSIGN(std::vector<Verdict> first, Settle({plan_.make, first_rules}));
    whole_ = std::move(first.front());
    if (!rules_.is_alone || IsAnswered(whole_)) return {};
    ATREST_ASSIGN(Attempt again, plan_.make(Retry::kAlone));
    if (IsAnswered(again.verdict)) std::swap(whole_, again.verdict);
    findings_ = ViolationsOf(whole_);
    NoteFurther(again.verdict);
    whole_ = WithViolations(std::move(whole_), std::move(findings_));
    whole_.attempts = whole_.scenario + " gave no answer in " + (IsAnswered(whole_) ? "1" : "2") +
                      " of 2 attempts.";
    return {};
  }

  // One attempt settles most findings. A known defect needs only its own case there, but a new
  // finding also stands for all further harm of its kind.
  void CompareOnce() {
    std::vector<Finding> findings = ViolationsOf(whole_);
    const bool needs_all =
        rules_.seeks_fixes || std::ranges::any_of(findings, [&](auto& it) { return FailsRun(it); });
    std::erase_if(findings, [&](const Finding& finding) { return !WantsBaseline(finding); });
    if (findings.empty() && !rules_.seeks_fixes) return;
    baseline_ = {parts_.execute(needs_all ? Members() : CasesOf(findings), Retry::kOnBaseline)};
    whole_ = policy::Compared(std::vector{Attempt{whole_}}, baseline_, rules_.mode)[0].verdict;
  }

  // Only the cases that the baseline's first attempt has harmed are repeated.
  std::vector<Finding> FixesBeside(const Verdict& verdict) const {
    std::vector<Attempt> own = {{verdict}};
    std::vector<Verdict> baseline = baseline_;
    const Members members = CasesOf(policy::PossibleFixes(own, baseline));
    for (Retry next = policy::NextForFixes(own, baseline);
         next != Retry::kNone && runner::Interruption::Signal() == 0;
         next = policy::NextForFixes(own, baseline)) {
      if (next == Retry::kOnBaseline) {
        baseline.push_back(parts_.execute(members, next));
        continue;
      }
      own.push_back({parts_.execute(members, next)});
      if (!HasPerformed(own.back().verdict, members)) return {};
    }
    return policy::FixesOf(own, baseline);
  }

  Verdict Only(Finding finding) const {
    Verdict verdict;
    verdict.scenario = whole_.scenario;
    verdict.requirements = whole_.requirements;
    verdict.self = whole_.self;
    return WithViolations(std::move(verdict), {std::move(finding)});
  }

  bool FailsRun(const Finding& finding) const {
    const Verdict only = Only(finding);
    return std::ranges::any_of(policy::FailuresOf(only), [&](const policy::Failure& failure) {
      return policy::FailsRun(failure, rules_.mode);
    });
  }

  bool WantsBaseline(const Finding& finding) const {
    const policy::AttemptRules rules{.mode = rules_.mode};
    const bool is_settled = rules_.is_alone && finding.recurrence.baseline_attempts > 0;
    return plan_.has_baseline && !is_settled &&
           policy::NextWithBaseline(std::vector{Attempt{Only(finding)}}, baseline_, rules) !=
               Retry::kNone;
  }

  Finding Examined(Finding found) {
    const bool is_new = FailsRun(found);
    const Sighting seen = SightingIn(whole_, found, found.failed_case->members);
    if (is_new && (parts_.confirms_later || confirmed_ >= kConfirmedMax)) return found;
    if (!is_new && !WantsBaseline(found)) {
      if (!parts_.saves || rules_.is_alone) return found;
      // An accepted finding is worth one execution, which gives it a short file.
      if (const auto alone = Alone(seen, 1)) {
        found.failed_case = alone->finding.failed_case;
        found.step = alone->finding.step;
      }
      return found;
    }
    if (auto smaller = is_new ? Shrunk(seen) : Alone(seen, kTriesAlone)) {
      const std::string& subject = found.failed_case->subject;
      smaller->has_recurred = is_new && smaller->finding.failed_case->subject == subject;
      Finding counted = Counted(*smaller, is_new);
      if (counted.failed_case->subject == subject) counted.seen = found.seen;
      if (!is_new || FailsRun(counted) || parts_.is_over()) return counted;
    }
    // A baseline refutes lesser known harm only if that shows every time.
    const bool needs_others = !found.failed_case->subject.empty() && seen.members.size() > 1;
    if (!is_new && needs_others && !policy::CountsOnce(found) && !RecursInCompany(seen))
      return found;
    Finding counted = Counted(seen, is_new);
    if (!is_new || FailsRun(counted) || !found.failed_case->is_elsewhere_too) return counted;
    return Counted(SightingIn(whole_, found, {}), is_new);
  }

  // One further execution of the same members answers for all of their findings.
  bool RecursInCompany(const Sighting& seen) {
    if (!repeated_.contains(seen.members)) {
      if (parts_.is_over()) return true;
      NoteFurther(repeated_[seen.members] = parts_.execute(seen.members, Retry::kAlone));
    }
    const Verdict& repeated = repeated_.at(seen.members);
    return !IsAnswered(repeated) || RecurrenceOf(seen.finding, repeated);
  }

  // Whether an earlier finding stands for this one. One that may yet be accepted does so only for
  // the cases in which it was seen.
  bool IsNoted(const Finding& further) const {
    const auto is_same_case = [&](const Finding& other) {
      return other.cause == further.cause &&
             other.failed_case->subject == further.failed_case->subject;
    };
    for (size_t i = 0; i < findings_.size(); ++i) {
      if (findings_[i].cause != further.cause) continue;
      const bool is_confirmed = current_ != kNone && i < current_ && FailsRun(findings_[i]);
      if (i == current_ || is_confirmed || !FailsRun(further) || is_same_case(findings_[i]) ||
          std::ranges::any_of(whole_.survey, is_same_case))
        return true;
    }
    return false;
  }

  // What an execution meets in passing gets its own turn.
  void NoteFurther(const Verdict& verdict) {
    for (Finding& finding : ViolationsOf(verdict)) {
      if (!IsNoted(finding)) findings_.push_back(std::move(finding));
    }
  }

  std::optional<Sighting> Try(const Finding& sought, const Members& members) {
    if (parts_.is_over()) return std::nullopt;
    const Verdict verdict = parts_.execute(members, Retry::kAlone);
    NoteFurther(verdict);
    auto finding = RecurrenceOf(sought, verdict);
    if (!finding) return std::nullopt;
    return SightingIn(verdict, *std::move(finding), members);
  }

  std::optional<Sighting> Alone(const Sighting& seen, size_t tries) {
    const std::string& subject = seen.finding.failed_case->subject;
    if (subject.empty() || seen.members.size() == 1) return std::nullopt;
    std::optional<Sighting> alone;
    while (!alone && tries-- > 0) alone = Try(seen.finding, {subject});
    return alone;
  }

  // If the harmed case does not fail alone, it loses as many of its companions as it can.
  std::optional<Sighting> Shrunk(const Sighting& seen) {
    std::optional<Sighting> best = Alone(seen, std::max(kTriesAlone, rules_.attempts_min));
    if (best) return best;
    const std::string& subject = seen.finding.failed_case->subject;
    Members others = seen.members;
    std::erase(others, subject);
    size_t executions = 0;
    const auto leave_out = [&](size_t begin, size_t end) {
      Members members = best ? best->members : seen.members;
      for (size_t i = begin; i < end; ++i) std::erase(members, others[i]);
      if (members.size() == (subject.empty() ? 0 : 1)) return false;  // No companion is left.
      ++executions;
      auto smaller = Try(seen.finding, members);
      return smaller && (best = std::move(smaller));
    };
    // Most cases need one companion. Keeping the half that has it makes each execution smaller.
    size_t begin = 0;
    size_t end = others.size();
    while (end - begin > 1) {
      const size_t middle = begin + ((end - begin) / 2);
      if (leave_out(begin, middle)) {
        begin = middle;
      } else if (leave_out(middle, end)) {
        end = middle;
      } else {
        break;
      }
    }
    if (end - begin > 1)
      TryInHalves(begin, end, leave_out, [&] { return executions >= kShrinkingExecutionsMax; });
    return best;
  }

  // A slow machine explains only the first sighting.
  Attempt AttemptOf(const Sighting& sighting) const {
    Attempt attempt{Only(sighting.finding)};
    if (!sighting.has_recurred) attempt.disturbance = sighting.finding.failed_case->disturbance;
    parts_.decide(attempt.verdict);
    attempt.verdict.survey = sighting.survey;
    return attempt;
  }

  // A finding that its attempts speak against is kept too, for the rule `flaky`.
  Finding Counted(const Sighting& first, bool is_new) {
    const std::string& cause = first.finding.cause;
    verdict::Recurrence counts{.seen = 1, .attempts = 1};
    const auto make = [&](Retry reason) -> Result<Attempt> {
      if (reason == Retry::kNone) return AttemptOf(first);
      const Verdict verdict = parts_.execute(first.members, reason);
      if (reason == Retry::kOnBaseline) return Attempt{verdict};
      NoteFurther(verdict);
      ++counts.attempts;
      if (auto again = RecurrenceOf(first.finding, verdict)) {
        ++counts.seen;
        Sighting sighting = SightingIn(verdict, *std::move(again), first.members);
        sighting.has_recurred = true;
        return AttemptOf(sighting);
      }
      Attempt without;
      if (!IsAnswered(verdict) || LacksChange(verdict) != LacksChange(whole_))
        without.verdict.kind = Kind::kUndecided;
      return without;
    };
    const auto rules = [&](const Verdict& /*latest*/) {
      // Once a finding fails the run, no further one can be a false alarm.
      return policy::AttemptRules{
          .mode = rules_.mode,
          .trusts_timeouts = true,
          .is_alone = is_new,
          .sightings = rules_.sightings,
          .attempts_min = rules_.attempts_min,
          .has_time_for_rematch = confirmed_ == 0 ? rules_.has_time_for_rematch : nullptr};
    };
    const Verdict settled =
        Settle({make, rules, plan_.has_baseline, parts_.is_over}).value().front();
    std::optional<Finding> finding = ViolationWith(cause, settled);
    if (!finding) {
      finding = first.finding;
      // Attempts that have no answer or were broken off speak against nothing.
      counts.is_outvoted = IsAnswered(settled) && !parts_.is_over();
    } else if (whole_.attempts.empty() && FailsRun(*finding)) {
      whole_.attempts = settled.attempts;
    }
    if (counts.is_outvoted || finding->recurrence.baseline_attempts == 0)
      finding->recurrence = counts;
    return *std::move(finding);
  }

  const Plan& plan_;
  const Parts& parts_;
  policy::AttemptRules rules_;
  Verdict whole_;
  std::vector<Verdict> baseline_;  // The attempt of CompareOnce, if there was one.
  std::map<Members, Verdict> repeated_;
  std::vector<Finding> findings_;
  static constexpr size_t kNone = SIZE_MAX;
  size_t current_ = kNone;  // The index of the finding that is being examined.
  size_t confirmed_ = 0;
};

}  // namespace

Result<Verdict> SettleInParts(const Plan& whole, const Parts& parts) {
  return PartSettler(whole, parts).Run();
}

Finding SettleFinding(const Finding& seen, policy::AttemptRules rules, bool has_baseline,
                      const Parts& parts) {
  rules.is_alone = true;
  const Plan whole{[&](Retry /*reason*/) { return Attempt{WithViolations({}, {seen})}; },
                   [&](const Verdict& /*latest*/) { return rules; }, has_baseline};
  return ViolationsOf(SettleInParts(whole, parts).value()).front();
}

std::vector<Finding> ViolationsOf(const Verdict& verdict) {
  std::vector<Finding> violations;
  for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
    if (failure.is_violation()) violations.push_back(failure.finding());
  }
  return violations;
}

Verdict WithViolations(Verdict verdict, std::vector<Finding> violations) {
  verdict.findings = std::move(violations);
  if (!IsAnswered(verdict)) return verdict;
  const Kind clean = LacksChange(verdict) ? Kind::kSkipped : Kind::kPass;
  if (std::exchange(verdict.kind, clean) == Kind::kFail)
    verdict.primary = {.message =
                           LacksChange(verdict) ? "the target does not make the change" : ""};
  // Reports leave a skipped verdict out, so it must not keep a violation of any suite.
  const auto first = std::ranges::find_if(verdict.findings, [&](const Finding& finding) {
    return (finding.suite == verdict::Suite::kConformance || clean == Kind::kSkipped) &&
           !finding.recurrence.is_outvoted && !policy::IsDefectOfControl(finding);
  });
  if (first == verdict.findings.end()) return verdict;
  verdict.kind = Kind::kFail;
  verdict.primary = std::move(*first);
  verdict.findings.erase(first);
  return verdict;
}

}  // namespace atrest::engine
