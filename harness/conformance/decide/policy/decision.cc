#include "harness/conformance/decide/policy/decision.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/conformance/decide/policy/difference.h"
#include "harness/conformance/decide/policy/facts.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Kind;
using verdict::Rule;
using verdict::Verdict;

// What the rules may consult besides the failure.
struct Grounds {
  const DefectRecord& record;
  const Question& question;
};

bool IsInPassing(const Failure& failure, const Question& question) {
  return !failure.is_primary() &&
         !std::ranges::contains(question.cited, failure.finding().requirement);
}

bool IsDisputed(const Failure& failure, const Mode& /*mode*/) {
  return failure.kind() == Kind::kDisputed || failure.finding().is_disputed;
}

std::string ReasonOfList(const Failure& failure, const Grounds& /*grounds*/) {
  return failure.finding().listing.reason;
}

std::string ReasonOfDefect(const Failure& failure, const Grounds& grounds) {
  const std::string page = std::string("docs/") + suite::ScorecardRules::kPage + '#';
  const Finding& finding = failure.finding();
  const Question& question = grounds.question;
  const suite::Defect* const defect =
      finding.has_signature ? grounds.record.Find(finding.defect) : nullptr;
  if (defect != nullptr) return defect->summary + " " + page + defect->id;
  // A recorded weakness that shows in passing has nothing to do with the user's scenario.
  const bool is_of_user = question.kind == Question::Kind::kBug;
  const bool is_weakness = IsIncidental(finding) && !finding.defect.empty();
  return is_of_user && is_weakness && IsInPassing(failure, question) ? page + finding.defect : "";
}

std::string ReasonOfBaseline(const Failure& failure, const Grounds& /*grounds*/) {
  const Finding& finding = failure.finding();
  if (finding.recurrence.baseline_seen == 0) return "";
  if (finding.on_baseline == kLostEarlier) return kLostEarlier;
  return "Also in the baseline: " +
         (finding.requirement.empty() ? finding.message : "a violation of " + finding.requirement);
}

std::string ReasonOfIntent(const Failure& failure, const Grounds& /*grounds*/) {
  return failure.finding().intent;
}

bool IsOutvoted(const Failure& failure, const Mode& /*mode*/) {
  return failure.finding().recurrence.is_outvoted;
}

std::string ReasonOfImprovement(const Failure& /*failure*/, const Grounds& grounds) {
  const Sides* const sides = grounds.question.sides;
  return sides != nullptr && IsImprovement(*sides) ? "Only the baseline is wrong" : "";
}

std::string ReasonOfRelease(const Failure& /*failure*/, const Grounds& grounds) {
  const Sides* const sides = grounds.question.sides;
  return sides != nullptr && IsDueToRelease(*sides) ? "The releases or block sizes differ" : "";
}

bool IsAllowedDifference(const Failure& failure, const Mode& mode) {
  return mode.has_own_format && IsDifference(failure, mode);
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
    {Rule::kBaseline, false, "baseline", ReasonOfBaseline, nullptr},
    {Rule::kIntended, false, "intended", ReasonOfIntent, nullptr},
    {Rule::kFlaky, false, "flaky", nullptr, IsOutvoted},
    {Rule::kImprovement, false, "improvement", ReasonOfImprovement, nullptr},
    {Rule::kOtherRelease, false, "other-release", ReasonOfRelease, nullptr},
    {Rule::kOwnFormat, false, "own-format", nullptr, IsAllowedDifference},
    {Rule::kHarmless, false, "harmless", nullptr, IsTolerated},
    {Rule::kUnanswered, true, "unanswered", nullptr, IsUnanswered},
    {Rule::kRegression, true, "regression", nullptr, HasMetBaseline},
    {Rule::kNew, true, "new", nullptr, IsAnyFailure},
};
static_assert(std::ranges::is_sorted(kRuleTable, {}, &RuleRow::rule));

const RuleRow& RowOfRule(Rule rule) { return *std::ranges::find(kRuleTable, rule, &RuleRow::rule); }

}  // namespace

Verdict Decide(const Verdict& observed, const Lists& lists, const Question& question) {
  Verdict verdict = WithFacts(observed, lists, question);
  const auto apply = [&](Finding& finding) {
    for (const RuleRow& row : kRuleTable) {
      if (row.reason == nullptr || !finding.known.empty()) continue;
      finding.known = row.reason({verdict, finding}, {lists.record, question});
      if (!finding.known.empty()) finding.accepted_by = row.rule;
    }
  };
  apply(verdict.primary);
  std::ranges::for_each(verdict.findings, apply);
  return verdict;
}

Verdict Relisted(Verdict verdict, const Lists& lists) {
  const auto for_each_finding = [&](const auto& change) {
    change(verdict.primary);
    std::ranges::for_each(verdict.findings, change);
  };
  for_each_finding([&](Finding& finding) {
    finding.listing = {};
    if (!finding.known.empty() && finding.accepted_by == Rule::kKnownDefect && !verdict.history &&
        MayAcceptBySignature({verdict, finding}, lists))
      return;
    finding.known.clear();
    finding.has_signature = false;
    if (verdict.history) finding.defect.clear();
  });
  for (Finding& seen : verdict.survey) seen.defect.clear();
  verdict = Decide(verdict, lists);
  // The baseline has refuted these, and only the user's own list outranks it.
  for_each_finding([](Finding& finding) {
    const bool is_users = !finding.listing.reason.empty() && !finding.listing.is_supplied;
    if (finding.beyond_baseline.empty() || is_users || !finding.intent.empty()) return;
    finding.known.clear();
    finding.listing = {};
    finding.has_signature = false;
  });
  return verdict;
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

Rule RuleOfRepeated(Kind kind, const verdict::Recurrence& recurrence, const Sides* sides) {
  Verdict verdict;
  verdict.kind = kind;
  verdict.primary.recurrence = recurrence;
  verdict = Decide(verdict, {}, {.kind = Question::Kind::kRepetition, .sides = sides});
  return RuleOf(Failure(verdict), {});
}

bool FailsRun(Rule rule) { return RowOfRule(rule).fails_run; }

const char* NameOfRule(Rule rule) { return RowOfRule(rule).name; }

std::optional<Rule> RuleNamed(std::string_view name) {
  const auto* const row = std::ranges::find(kRuleTable, name, &RuleRow::name);
  return row == std::end(kRuleTable) ? std::nullopt : std::optional(row->rule);
}

}  // namespace atrest::policy
