#include "harness/conformance/policy/decision.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "harness/conformance/suite/choose.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Kind;
using verdict::Rule;
using verdict::Verdict;

// What the rules may consult besides the failure.
struct Grounds {
  const Lists& lists;
  const Question& question;
  std::map<const Finding*, const suite::Defect*> matches = {};  // By signature.
};

const KnownFailures* WorkloadListFor(const Verdict& verdict, const Lists& lists) {
  return lists.of_workloads && suite::IsWorkload(verdict.scenario) ? &*lists.of_workloads : nullptr;
}

bool IsInPassing(const Failure& failure, const Question& question) {
  return !failure.is_primary() &&
         std::ranges::count(question.cited, failure.finding().requirement) == 0;
}

bool IsDisputed(const Failure& failure, const Mode& /*mode*/) {
  return failure.kind() == Kind::kDisputed || failure.finding().is_disputed;
}

std::string ReasonOfList(const Failure& failure, const Grounds& grounds) {
  const Lists& lists = grounds.lists;
  const KnownFailures* const workloads = WorkloadListFor(failure.verdict(), lists);
  std::string reason = workloads == nullptr ? "" : workloads->ReasonFor(failure);
  if (reason.empty() && lists.known) reason = lists.known->ReasonFor(failure);
  if (reason.empty() && lists.supplement) reason = lists.supplement->ReasonFor(failure);
  return reason;
}

std::string ReasonOfDefect(const Failure& failure, const Grounds& grounds) {
  const std::string page = std::string("docs/") + suite::ScorecardRules::kPage + '#';
  const Finding& finding = failure.finding();
  const Question& question = grounds.question;
  if (const auto match = grounds.matches.find(&finding); match != grounds.matches.end())
    return question.accepts_defects ? match->second->summary + " " + page + match->second->id : "";
  // A recorded weakness that shows in passing has nothing to do with the user's scenario.
  const bool is_of_user =
      question.kind == Question::Kind::kFile || question.kind == Question::Kind::kBug;
  const bool is_weakness = finding.needs_strict && !finding.defect.empty();
  return is_of_user && is_weakness && IsInPassing(failure, question) ? page + finding.defect : "";
}

// Whoever lists a failure also accepts its consequences. A readable payload is a consequence only
// of a failure of the same requirement.
bool AdditionalNeedsStrict(const Failure& failure) {
  const Finding& finding = failure.finding();
  const Finding& primary = failure.verdict().primary;
  const bool is_listed = !primary.known.empty() && primary.accepted_by != Rule::kBaseline;
  const bool is_consequence = (is_listed || failure.verdict().kind == Kind::kDisputed) &&
                              primary.requirement == finding.requirement;
  return finding.needs_strict && (is_consequence || !verdict::IsReadablePayload(finding));
}

bool NeedsStrict(const Failure& failure, const Mode& mode) {
  if (mode.is_ci || mode.is_strict || !failure.is_violation()) return false;
  if (!failure.is_primary()) return AdditionalNeedsStrict(failure);
  if (mode.has_list) return false;
  return failure.kind() == Kind::kCrashed ? failure.suite() == verdict::Suite::kHardening
                                          : failure.suite() != verdict::Suite::kConformance;
}

std::string ReasonOfQuestion(const Failure& failure, const Grounds& grounds) {
  const Question& question = grounds.question;
  if (question.kind != Question::Kind::kBug || !IsInPassing(failure, question)) return "";
  const std::string& requirement = failure.finding().requirement;
  // The rule about refusals adds steps of its own, so even a strict run does not ask about it.
  const Mode mode{.is_strict = question.is_strict && requirement != "H-refusal"};
  return NeedsStrict(failure, mode) ? "The scenario does not ask about " + requirement : "";
}

std::string ReasonOfBaseline(const Failure& failure, const Grounds& /*grounds*/) {
  const Finding& finding = failure.finding();
  if (finding.recurrence.baseline_seen == 0) return "";
  return "Also in the baseline: " +
         (finding.requirement.empty() ? finding.message : "a violation of " + finding.requirement);
}

bool IsOutvoted(const Failure& failure, const Mode& /*mode*/) {
  return failure.finding().recurrence.is_outvoted;
}

bool IsAllowedDifference(const Failure& failure, const Mode& mode) {
  return mode.is_ci && IsDifference(failure, mode);
}

bool IsUnanswered(const Failure& failure, const Mode& /*mode*/) { return !failure.is_violation(); }

bool HasMetBaseline(const Failure& failure, const Mode& /*mode*/) {
  return failure.finding().recurrence.baseline_attempts > 0;
}

bool IsAnyFailure(const Failure& /*failure*/, const Mode& /*mode*/) { return true; }

// A rule has one of the two functions. The first needs the lists and the history, which exist only
// where the verdict is made, so Decide records its result. An empty reason accepts nothing.
struct RuleRow {
  Rule rule;
  bool fails_run;
  const char* name;
  std::string (*reason)(const Failure&, const Grounds&);
  bool (*applies)(const Failure&, const Mode&);
};

constexpr RuleRow kRuleTable[] = {
    {Rule::kDisputed, false, "disputed", nullptr, IsDisputed},
    {Rule::kListed, false, "listed", ReasonOfList, nullptr},
    {Rule::kKnownDefect, false, "known-defect", ReasonOfDefect, nullptr},
    {Rule::kNotAsked, false, "not-asked", ReasonOfQuestion, nullptr},
    {Rule::kBaseline, false, "baseline", ReasonOfBaseline, nullptr},
    {Rule::kFlaky, false, "flaky", nullptr, IsOutvoted},
    {Rule::kOwnFormat, false, "own-format", nullptr, IsAllowedDifference},
    {Rule::kNeedsStrict, false, "needs-strict", nullptr, NeedsStrict},
    {Rule::kUnanswered, true, "unanswered", nullptr, IsUnanswered},
    {Rule::kRegression, true, "regression", nullptr, HasMetBaseline},
    {Rule::kNew, true, "new", nullptr, IsAnyFailure},
};
static_assert(std::ranges::is_sorted(kRuleTable, {}, &RuleRow::rule));

const RuleRow& RowOfRule(Rule rule) { return *std::ranges::find(kRuleTable, rule, &RuleRow::rule); }

void ApplyRules(const Grounds& grounds, Verdict& verdict) {
  const auto apply = [&](Finding& finding) {
    for (const RuleRow& row : kRuleTable) {
      if (row.reason == nullptr || !finding.known.empty()) continue;
      finding.known = row.reason({verdict, finding}, grounds);
      if (!finding.known.empty()) finding.accepted_by = row.rule;
    }
    const auto match = grounds.matches.find(&finding);
    const bool is_listed = !finding.known.empty() && finding.accepted_by == Rule::kListed;
    if (match != grounds.matches.end() && !is_listed) finding.defect = match->second->id;
  };
  apply(verdict.primary);
  std::ranges::for_each(verdict.findings, apply);
}

// Signatures take the place of list entries for generated histories.
Grounds WithSignatures(Grounds grounds, const Verdict& verdict) {
  for (const auto& [finding, match] : grounds.lists.record.Match(verdict)) {
    const suite::Defect* defect = match.defect;
    if (match.needs_shrinking) {
      const auto shrunk = grounds.question.when_shrunk.find(defect->id);
      defect = shrunk == grounds.question.when_shrunk.end() ? nullptr : shrunk->second;
    }
    if (defect != nullptr) grounds.matches[finding] = defect;
  }
  return grounds;
}

// Whether an additional finding may follow from a failure that is disputed, or listed by its name.
bool MayBeConsequence(const Failure& additional, const Lists& lists) {
  const Verdict& verdict = additional.verdict();
  if (additional.finding().message.starts_with(kBeyond)) return false;
  const KnownFailures* const workloads = WorkloadListFor(verdict, lists);
  if (verdict.kind == Kind::kDisputed || (workloads != nullptr && workloads->Names(verdict)))
    return true;
  if (lists.known && !lists.known->ReasonFor(Failure(verdict)).empty())
    return lists.known->Names(verdict);
  return lists.supplement && lists.supplement->NamesCauseOf(additional);
}

// A list's reason says which defect bounds the harm, so the rules come before the survey. They then
// apply to each failure that the survey adds.
void DecideRun(const Grounds& grounds, Verdict& verdict) {
  const Lists& lists = grounds.lists;
  if (std::string dispute = lists.disputes.Explaining(verdict); !dispute.empty()) {
    verdict.kind = Kind::kDisputed;
    verdict.dispute = std::move(dispute);
  }
  for (Finding& finding : verdict.findings)
    finding.needs_strict = finding.needs_strict || MayBeConsequence({verdict, finding}, lists);
  const bool is_generated = lists.known && suite::IsCorpus(verdict.scenario);
  ApplyRules(is_generated ? WithSignatures(grounds, verdict) : grounds, verdict);
  // A list of crashes records no suite version, so signatures stand in for its newer entries.
  if (lists.known && suite::IsWorkload(verdict.scenario)) {
    Grounds newer = WithSignatures(grounds, verdict);
    std::erase_if(newer.matches,
                  [](const auto& match) { return match.first->since < verdict::Since::kSuite07; });
    ApplyRules(newer, verdict);
  }
  lists.record.Name(verdict);
  ApplyRules(grounds, verdict);
  if (lists.record.RefuseUnobserved(verdict)) ApplyRules(grounds, verdict);
}

}  // namespace

Verdict Decide(const Verdict& observed, const Lists& lists, const Question& question) {
  const Grounds grounds{lists, question};
  Verdict verdict = observed;
  switch (question.kind) {
    case Question::Kind::kRun:
      DecideRun(grounds, verdict);
      break;
    case Question::Kind::kCase:
      ApplyRules(WithSignatures(grounds, verdict), verdict);
      break;
    case Question::Kind::kFile:
    case Question::Kind::kBug:
    case Question::Kind::kDefect:
      lists.record.Name(verdict);
      NarrowToQuestion(question, verdict);
      ApplyRules(grounds, verdict);
      break;
    case Question::Kind::kRepetition:
      ApplyRules(grounds, verdict);
      lists.record.RefuseUnobserved(verdict);
      break;
  }
  return verdict;
}

Verdict Relisted(Verdict verdict, const Lists& lists) {
  const auto unlist = [](Finding& finding) {
    if (finding.accepted_by == Rule::kListed) finding.known.clear();
  };
  unlist(verdict.primary);
  std::ranges::for_each(verdict.findings, unlist);
  verdict.history.reset();  // Its survey has been assessed.
  return Decide(verdict, lists);
}

Rule RuleOf(const Failure& failure, const Mode& mode) {
  const auto applies = [&](const RuleRow& row) {
    if (row.applies != nullptr) return row.applies(failure, mode);
    return !failure.is_new() && failure.finding().accepted_by == row.rule;
  };
  return std::ranges::find_if(kRuleTable, applies)->rule;
}

std::optional<Rule> RuleOf(const Verdict& verdict, const Mode& mode) {
  const Rule rule = RuleOf(Failure(verdict), mode);
  const bool has_failed = verdict::IsFailure(verdict) || verdict.kind == Kind::kHarnessError;
  return has_failed || !FailsRun(rule) ? std::optional(rule) : std::nullopt;
}

bool FailsRun(Rule rule) { return RowOfRule(rule).fails_run; }

const char* NameOfRule(Rule rule) { return RowOfRule(rule).name; }

}  // namespace atrest::policy
