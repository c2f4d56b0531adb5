#include "harness/conformance/report/scorecard.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/report/difference.h"
#include "harness/conformance/report/explanation.h"
#include "harness/scenario/verdict/enum_names.h"
#include "harness/scenario/verdict/missing_controls.h"

namespace atrest::report {
namespace {

using suite::DefectCost;
using verdict::RunSummary;
using verdict::Verdict;

constexpr verdict::Named<CategoryResult> kCategoryResults[] = {
    {CategoryResult::kHolds, "holds"},
    {CategoryResult::kKnownDefects, "known-defects"},
    {CategoryResult::kFails, "fails"},
    {CategoryResult::kUndecided, "undecided"},
    {CategoryResult::kPartlyTested, "partly-tested"},
    {CategoryResult::kNotTested, "not-tested"},
};
constexpr verdict::Named<DefectCost> kCostHeadings[] = {
    {DefectCost::kDataLost, "Known defects that lose data"},
    {DefectCost::kExposed, "Known defects that expose plaintext or keys"},
    {DefectCost::kUnrated, "Known defects that only your list or baseline has"},
    {DefectCost::kOther, "Other known defects"},
};

// The categories of which the run lacks a scenario. A category is complete without its slow ones.
std::set<size_t> IncompleteCategories(const RunSummary& summary, const ScorecardRules& rules) {
  const auto is_jetstream = [](const std::string& id) { return id.starts_with("jetstream/"); };
  std::set<std::string_view> done(summary.left_out.begin(), summary.left_out.end());
  std::set<bool> kinds;
  for (const Verdict& verdict : summary.verdicts) {
    done.insert(verdict.scenario);
    if (!verdict.is_for_other_server && !suite::IsWorkload(verdict.scenario) &&
        !suite::IsEnumeration(verdict.scenario))
      kinds.insert(is_jetstream(verdict.scenario));
  }
  std::set<size_t> rows;
  for (const auto& [id, category] : rules.scenario_rows) {
    if (!done.contains(id) && kinds.contains(is_jetstream(id)) && !suite::IsSlow(id))
      rows.insert(category);
  }
  if (summary.interrupted == 0 && !kinds.empty()) return rows;
  for (size_t category = 0; category < rules.rows.size(); ++category) rows.insert(category);
  return rows;
}

// One mistake often has many causes under one requirement. Those after the first move back, so that
// a short list still names every kind of failure.
void PostponeRepeats(std::vector<ScoredFailure>& failures) {
  std::set<std::string> seen;
  std::multimap<std::pair<bool, bool>, ScoredFailure> ordered;
  for (ScoredFailure& failure : failures) {
    const std::pair rank(!failure.fails_run, !seen.insert(failure.requirement).second);
    ordered.emplace(rank, std::move(failure));
  }
  failures.clear();
  for (auto& [rank, failure] : ordered) failures.push_back(std::move(failure));
}

std::string FailedCategoryText(const policy::Category& category, size_t index,
                               const ScorecardRules& rules) {
  const size_t subject = *category.failing_subjects.begin();
  if (category.failing_subjects.size() == 1 && subject != index) {
    std::string text = "FAILS (see " + rules.rows[subject].id + ")";
    std::ranges::replace(text, '-', ' ');
    return text;
  }
  const verdict::Suite worst = *category.failing_suites.begin();
  if (worst != verdict::Suite::kConformance && category.failing_suites.size() == 1)
    return std::string("FAILS (") + verdict::NameOf(worst) + " only)";
  return "FAILS in " + Counted(category.failing.size(), "scenario");
}

ScoredRow WordedCategory(const policy::Category& score, size_t index, const ScorecardRules& rules,
                         bool is_complete) {
  ScoredRow category{score, rules.rows[index].id, rules.rows[index].title};
  category.text = NameOf(category.result);
  std::ranges::replace(category.text, '-', ' ');
  if (category.result == CategoryResult::kUndecided) category.text = "inconclusive";
  if (category.result == CategoryResult::kHolds && !is_complete) category.text = "holds so far";
  if (category.is_unsupported) category.text = kUnsupportedText;
  if (category.result == CategoryResult::kFails) {
    category.text = FailedCategoryText(score, index, rules);
  } else if (category.result == CategoryResult::kKnownDefects) {
    category.text = Counted(category.defect_count, "known defect");
    if (category.holds_otherwise) {
      category.text = "holds, except for " + category.text;
    } else if (category.loses_data) {
      category.text += " (data loss)";
    } else if (category.has_skipped_evidence) {
      category.text += " (partly tested)";
    }
  }
  return category;
}

// What a category that holds has not shown.
std::vector<std::string> RemarksOn(size_t index, const RunSummary& summary,
                                   const ScorecardRules& rules, ScoredRow& category) {
  std::vector<std::string> remarks;
  // Blind damage repairs no checksum, so a CRC passes as well as a MAC.
  if (category.id == "tampering" && summary.has_own_format) remarks.emplace_back("damage only");
  if (category.bound && !category.bound->skipped.empty())
    remarks.emplace_back("exhaustive tests skipped");
  for (const verdict::MissingControl& missing : verdict::kMissingControls) {
    const auto lacks_it = [&](const Verdict& verdict) {
      return std::ranges::contains(verdict.unchecked, missing.sentence) &&
             rules.RowOfScenario(verdict.scenario, verdict.requirements) == index;
    };
    if (std::ranges::none_of(summary.verdicts, lacks_it)) continue;
    remarks.emplace_back(missing.remark);
    category.missing_controls.insert(missing.sentence);
  }
  return remarks;
}

// The counts beside a category are those of its own scenarios. These two tell whether its state
// also rests on others, or on additional checks.
bool FailsElsewhere(const ScoredRow& category) {
  return category.result == CategoryResult::kFails &&
         category.failing.size() != category.counts.failed;
}
bool HasDefectsElsewhere(const ScoredRow& category) {
  return category.result == CategoryResult::kKnownDefects &&
         category.counts.passed == category.counts.run();
}

std::string StateOf(const ScoredRow& category, bool is_complete) {
  if (category.result == CategoryResult::kHolds)
    return is_complete ? category.text : "holds (partial run)";
  if (category.result == CategoryResult::kFails) {
    if (category.text.starts_with("FAILS (see")) return category.text;
    return FailsElsewhere(category) ? "FAILS"
                                    : "FAILS in " + Counted(category.failing.size(), "scenario");
  }
  if (category.result != CategoryResult::kKnownDefects) return "not shown (" + category.text + ")";
  if (category.holds_otherwise)
    return Counted(category.defect_count, "known defect") + " (the rest holds)";
  const bool has_remark = category.text.ends_with(')');
  return HasDefectsElsewhere(category) && !has_remark ? category.text + " (seen elsewhere)"
                                                      : category.text;
}

void AddIndirectStates(const std::vector<Scorecard>& cards, std::vector<std::string>& notes) {
  const auto first = [&](const auto& is_one) -> const ScoredRow* {
    for (const Scorecard& card : cards) {
      const auto category = std::ranges::find_if(card.rows, is_one);
      if (category != card.rows.end()) return &*category;
    }
    return nullptr;
  };
  const ScoredRow* category = first([](const ScoredRow& it) {
    return FailsElsewhere(it) && it.counts.failed == 0 && it.comparison.empty();
  });
  if (category != nullptr) {
    notes.push_back(
        "A category FAILS although its scenarios passed if an additional check, or a scenario of "
        "another category, has failed. For \"" +
        category->title + "\", that happened in " + *category->failing.begin() + ".");
  }
  category = first([](const ScoredRow& it) {
    return HasDefectsElsewhere(it) && it.counts.run() > 0 && it.comparison.empty() &&
           !it.state.ends_with("elsewhere)");
  });
  if (category != nullptr)
    notes.push_back("The known defects of \"" + category->title + "\" were seen in other checks.");
}

// Categories with the same bound share a sentence.
void AddBounds(const Scorecard& card, const std::string& of_target,
               std::vector<std::string>& notes) {
  std::map<std::string, std::vector<std::string>, std::greater<>> rows;
  for (const ScoredRow& category : card.rows) {
    if (category.bound && !(category.is_unsupported && category.bound->histories == 0))
      rows[category.bound->Text()].push_back(category.name);
  }
  for (const auto& [text, names] : rows)
    notes.push_back("For " + Join(names).append(of_target).append(", ").append(text) + ".");
}

}  // namespace

Scorecard ScorecardOf(const RunSummary& summary, const ScorecardRules& rules) {
  policy::Score score = policy::ScoreOf(summary, rules);
  Scorecard card;
  card.target = TargetTitle(summary);
  const std::set<size_t> incomplete = IncompleteCategories(summary, rules);
  card.is_complete = incomplete.empty() && !rules.rows.empty();
  card.has_own_format = summary.has_own_format;
  card.differences_heading = HeadingOfDifferences(summary);
  card.counts = score.counts;
  card.defects = std::move(score.defects);
  card.fixes = FixesOf(summary, card, rules);
  for (size_t index = 0; index < score.rows.size(); ++index) {
    ScoredRow& category = card.rows.emplace_back(
        WordedCategory(score.rows[index], index, rules, !incomplete.contains(index)));
    category.bound = BoundOfCategory(index, summary, rules);
    const std::vector<std::string> remarks = RemarksOn(index, summary, rules, category);
    if (category.result == CategoryResult::kHolds && !remarks.empty())
      category.text += " (" + Join(remarks) + ")";
    category.state = StateOf(category, !incomplete.contains(index));
    category.name = rules.rows[index].name;
    if (HasBaseline(summary)) CompareCategory(index, card.fixes, remarks, category);
  }
  NoteIntendedRegressions(summary, rules, card);
  for (const policy::Cause& cause : policy::CausesOf(summary)) {
    if (!cause.example.is_violation()) continue;
    const verdict::Finding& finding = cause.example.finding();
    const bool is_difference = policy::IsDifference(cause.example, policy::ModeOf(summary));
    auto& list = is_difference ? card.differences : card.failures;
    list.push_back({.summary = verdict::Summary(finding),
                    .requirement = finding.requirement,
                    .suite = cause.example.suite(),
                    .fails_run = cause.fails_run,
                    .defect = finding.defect,
                    .defect_label = verdict::DefectLabel(finding),
                    .on_baseline = finding.on_baseline});
    for (const size_t member : cause.members)
      list.back().scenarios.push_back(summary.verdicts[member].scenario);
  }
  PostponeRepeats(card.failures);
  return card;
}

std::vector<Scorecard> ScorecardsOf(const std::vector<RunSummary>& runs,
                                    const ScorecardRules& rules) {
  std::vector<Scorecard> cards;
  cards.reserve(runs.size());
  std::map<std::string, size_t> uses;
  for (const RunSummary& run : runs) ++uses[cards.emplace_back(ScorecardOf(run, rules)).target];
  for (size_t i = 0; i < cards.size(); ++i) {
    if (uses[cards[i].target] > 1) cards[i].target += " (target " + std::to_string(i + 1) + ")";
  }
  return cards;
}

std::vector<ScoredDefect> DefectsOf(const std::vector<Scorecard>& cards) {
  std::vector<ScoredDefect> all;
  for (size_t target = 0; target < cards.size(); ++target) {
    for (const ScoredDefect& one : cards[target].defects) {
      auto same = std::ranges::find_if(all, [&](const ScoredDefect& other) {
        return other.defect.id == one.defect.id && other.defect.summary == one.defect.summary;
      });
      if (same == all.end()) same = all.insert(all.end(), one);
      same->scenarios.insert(one.scenarios.begin(), one.scenarios.end());
      if (!std::ranges::contains(same->targets, target)) same->targets.push_back(target);
    }
  }
  std::ranges::stable_sort(all, {}, [](const ScoredDefect& one) { return one.defect.cost; });
  return all;
}

bool IsShown(size_t category, const std::vector<Scorecard>& cards, const ScorecardRules& rules) {
  const auto is_open = [&](const Scorecard& card) {
    const CategoryResult result = card.rows[category].result;
    return result == CategoryResult::kFails || result == CategoryResult::kUndecided ||
           card.rows[category].comparison == "better";
  };
  return rules.asked_rows.empty() || rules.asked_rows.contains(category) ||
         std::ranges::any_of(cards, is_open);
}

const char* NameOf(CategoryResult result) { return verdict::NameIn(kCategoryResults, result); }

const char* HeadingOf(DefectCost cost) { return verdict::NameIn(kCostHeadings, cost); }

const char* HeadingOfDifferences(const RunSummary& summary) {
  return summary.evidence == verdict::Evidence::kJetstream ? "Harmless differences in the files"
                                                           : "Differences from NATS Streaming";
}

std::string CountsText(const ScenarioCounts& counts) {
  std::vector<std::string> parts;
  if (counts.run() > 0)
    parts.push_back(std::to_string(counts.passed) + " of " + std::to_string(counts.run()) +
                    " passed");
  if (counts.differs > 0) parts.push_back(std::to_string(counts.differs) + " different");
  if (counts.skipped > 0) parts.push_back(std::to_string(counts.skipped) + " skipped");
  return Join(parts);
}

std::string PlaceText(const ScoredFailure& failure) {
  std::string text = failure.requirement.empty() ? "" : failure.requirement + ", ";
  text += "in " + failure.scenarios.front();
  if (failure.scenarios.size() > 1)
    text += " and " + std::to_string(failure.scenarios.size() - 1) + " more";
  if (!failure.defect.empty()) text += "; known defect " + failure.defect_label;
  return text;
}

std::string TargetsText(const ScoredDefect& defect, const std::vector<Scorecard>& cards) {
  std::string text;
  for (const size_t target : defect.targets)
    text += (text.empty() ? "" : ", ") + cards[target].target;
  return text;
}

std::vector<std::string> CategoryNotes(const std::vector<Scorecard>& cards) {
  std::vector<std::string> notes;
  for (const Scorecard& card : cards) {
    if (!card.fixes.empty())
      notes.push_back((cards.size() > 1 ? card.target + ": " : "") + TextOfFixes(card));
    if (!card.intents.empty()) notes.push_back(TextOfIntents(card));
  }
  for (const Scorecard& card : cards)
    AddBounds(card, cards.size() > 1 ? " of " + card.target : "", notes);
  if (!std::ranges::all_of(cards, &Scorecard::is_complete))
    notes.emplace_back("Only part of the suite was run. A full run may find more defects.");
  for (const Scorecard& card : cards) {
    const std::string target = cards.size() > 1 ? card.target + ", " : "";
    for (const ScoredRow& category : card.rows) {
      const bool is_open =
          category.result == CategoryResult::kPartlyTested ||
          category.result == CategoryResult::kNotTested ||
          (category.result == CategoryResult::kKnownDefects && category.has_skipped_evidence);
      // A NATS server can do nothing about a feature that its release lacks.
      if (is_open && !category.missing.empty() && (card.has_own_format || !category.is_unsupported))
        notes.push_back(target + category.title + ": " + category.missing.front());
      for (const std::string& sentence : category.missing_controls)
        notes.push_back((target + category.title + ": ").append(sentence));
    }
  }
  AddIndirectStates(cards, notes);
  return notes;
}

}  // namespace atrest::report
