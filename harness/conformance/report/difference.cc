#include "harness/conformance/report/difference.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/report/console_text.h"

namespace atrest::report {
namespace {

bool Shows(const std::string& defect, const verdict::RunSummary& summary, const Scorecard& card) {
  const auto has_it = [&](const verdict::Verdict& verdict) {
    return verdict.primary.defect == defect ||
           std::ranges::contains(verdict.findings, defect, &verdict::Finding::defect);
  };
  return std::ranges::any_of(summary.verdicts, has_it) ||
         std::ranges::any_of(card.defects, [&](const auto& it) { return it.defect.id == defect; });
}

bool IsWorse(const verdict::Verdict& verdict, const policy::Mode& mode) {
  return std::ranges::any_of(policy::FailuresOf(verdict), [&](const policy::Failure& failure) {
    const verdict::Rule rule = policy::RuleOf(failure, mode);
    return rule == verdict::Rule::kRegression || rule == verdict::Rule::kIntended;
  });
}

}  // namespace

bool HasBaseline(const verdict::RunSummary& summary) {
  return summary.configuration.contains("baseline");
}

std::vector<ScoredFix> FixesOf(const verdict::RunSummary& summary, const Scorecard& card,
                               const ScorecardRules& rules) {
  std::vector<ScoredFix> fixes;
  // A regression can hide a defect, for example by leaving out the conversion that has it.
  const policy::Mode mode = policy::ModeOf(summary);
  if (std::ranges::any_of(summary.verdicts, [&](const auto& it) { return IsWorse(it, mode); }))
    return fixes;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    const bool has_named = std::ranges::any_of(
        verdict.fixes, [](const verdict::Finding& it) { return !it.defect.empty(); });
    for (const verdict::Finding& finding : verdict.fixes) {
      const suite::Defect* const defect = rules.DefectNamed(finding.defect);
      // The other findings of a scenario are mostly further signs of the same defect.
      if (defect == nullptr && (has_named || &finding != &verdict.fixes.front())) continue;
      const std::string text = defect != nullptr ? defect->summary : verdict::Summary(finding);
      auto fix = std::ranges::find(fixes, text, &ScoredFix::summary);
      if (fix == fixes.end()) fix = fixes.insert(fix, {defect != nullptr ? defect->id : "", text});
      fix->is_partial = defect != nullptr && Shows(defect->id, summary, card);
      fix->scenarios.insert(verdict.scenario);
      if (!rules.rows.empty())
        fix->rows.insert(rules.RowOfScenario(verdict.scenario, verdict.requirements));
    }
  }
  std::ranges::stable_sort(fixes, {}, [](const ScoredFix& fix) { return fix.defect.empty(); });
  return fixes;
}

void CompareCategory(size_t index, const std::vector<ScoredFix>& fixes,
                     std::vector<std::string> remarks, ScoredRow& category) {
  if (category.fails_run) {
    category.comparison = "worse";
    category.state = "WORSE in " + Counted(category.failing.size(), "scenario");
    if (!category.failing_subjects.contains(index))
      category.state += ", for a failure of another category";
    return;
  }
  const bool is_better =
      std::ranges::any_of(fixes, [&](const ScoredFix& fix) { return fix.rows.contains(index); });
  if (category.result == CategoryResult::kFails || category.result == CategoryResult::kUndecided ||
      (!is_better && (category.counts.run() == 0 || category.is_unsupported)))
    return;
  if (category.result == CategoryResult::kPartlyTested || category.has_skipped_evidence)
    remarks.emplace_back("partly tested");
  category.comparison = is_better ? "better" : "same";
  category.state = is_better ? "better" : "the same";
  if (!remarks.empty()) category.state += " (" + Join(remarks) + ")";
}

void NoteIntendedRegressions(const verdict::RunSummary& summary, const ScorecardRules& rules,
                             Scorecard& card) {
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
      if (failure.finding().intent.empty()) continue;
      card.intents.insert(failure.finding().intent);
      if (card.rows.empty()) continue;
      ScoredRow& category = card.rows[rules.RowOfScenario(verdict.scenario, verdict.requirements)];
      if (std::exchange(category.comparison, "worse") != "worse")
        category.state = "worse, as intended";
    }
  }
}

std::string TextOfIntents(const Scorecard& card) {
  return card.intents.empty() ? "" : "Accepted as intended: " + Join(card.intents, "; ");
}

std::string TextOfFixes(const Scorecard& card) {
  constexpr size_t kDescribedMax = 2;
  constexpr size_t kSummaryMax = 120;
  std::vector<std::string> parts;
  size_t others = 0;
  for (const ScoredFix& fix : card.fixes) {
    std::string summary = Shortened(fix.summary, kSummaryMax);
    if (summary.ends_with('.') && !summary.ends_with("...")) summary.pop_back();
    const std::string name = fix.defect.empty() ? "a failure of " + *fix.scenarios.begin()
                                                : fix.defect + (fix.is_partial ? " in part" : "");
    if (parts.size() < kDescribedMax) {
      parts.push_back(std::string(name).append(" (").append(summary).append(")"));
    } else if (fix.defect.empty()) {
      ++others;
    } else {
      parts.push_back(name);
    }
  }
  if (others > 0) parts.push_back(Counted(others, "other failure"));
  return parts.empty() ? "" : "Fixed since the baseline: " + Join(parts) + ".";
}

std::string TextOfAcceptedDefects(const Scorecard& card, const ScorecardRules& rules) {
  std::vector<std::string> parts;
  for (const ScoredDefect& scored : card.defects) {
    const std::string& id = scored.defect.id;
    // A defect may be old in one place and a regression in another.
    if (!id.empty() && !std::ranges::contains(card.failures, id, &ScoredFailure::defect))
      parts.push_back(id);
  }
  const auto others = static_cast<size_t>(std::ranges::count_if(
      card.defects, [](const ScoredDefect& scored) { return scored.defect.id.empty(); }));
  const std::string page = parts.empty() ? "" : " (" + rules.page + ")";
  if (others > 0)
    parts.push_back(Counted(others, "failure") + " that only your list or baseline has");
  return parts.empty() ? "" : "Not new: " + Join(parts) + page + ".";
}

}  // namespace atrest::report
