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

constexpr verdict::Named<RowResult> kRowResults[] = {
    {RowResult::kHolds, "holds"},
    {RowResult::kKnownDefects, "known-defects"},
    {RowResult::kFails, "fails"},
    {RowResult::kUndecided, "undecided"},
    {RowResult::kPartlyTested, "partly-tested"},
    {RowResult::kNotTested, "not-tested"},
};
constexpr verdict::Named<DefectCost> kCostHeadings[] = {
    {DefectCost::kDataLost, "Known defects that lose data"},
    {DefectCost::kExposed, "Known defects that expose plaintext or keys"},
    {DefectCost::kUnrated, "Known defects that only your list or baseline has"},
    {DefectCost::kOther, "Other known defects"},
};

// The rows of which the run lacks a scenario. A row is complete without its slow ones.
std::set<size_t> IncompleteRows(const RunSummary& summary, const ScorecardRules& rules) {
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
  for (const auto& [id, row] : rules.scenario_rows) {
    if (!done.contains(id) && kinds.contains(is_jetstream(id)) && !suite::IsSlow(id))
      rows.insert(row);
  }
  if (summary.interrupted == 0 && !kinds.empty()) return rows;
  for (size_t row = 0; row < rules.rows.size(); ++row) rows.insert(row);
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

std::string FailedRowText(const policy::Row& row, size_t index, const ScorecardRules& rules) {
  const size_t subject = *row.failing_subjects.begin();
  if (row.failing_subjects.size() == 1 && subject != index) {
    std::string text = "FAILS (see " + rules.rows[subject].id + ")";
    std::ranges::replace(text, '-', ' ');
    return text;
  }
  const verdict::Suite worst = *row.failing_suites.begin();
  if (worst != verdict::Suite::kConformance && row.failing_suites.size() == 1)
    return std::string("FAILS (") + verdict::NameOf(worst) + " only)";
  return "FAILS in " + Counted(row.failing.size(), "scenario");
}

ScoredRow WordedRow(const policy::Row& score, size_t index, const ScorecardRules& rules,
                    bool is_complete) {
  ScoredRow row{score, rules.rows[index].id, rules.rows[index].title};
  row.text = NameOf(row.result);
  std::ranges::replace(row.text, '-', ' ');
  if (row.result == RowResult::kUndecided) row.text = "inconclusive";
  if (row.result == RowResult::kHolds && !is_complete) row.text = "holds so far";
  if (row.is_unsupported) row.text = kUnsupportedText;
  if (row.result == RowResult::kFails) {
    row.text = FailedRowText(score, index, rules);
  } else if (row.result == RowResult::kKnownDefects) {
    row.text = Counted(row.defect_count, "known defect");
    if (row.holds_otherwise) {
      row.text = "holds, except for " + row.text;
    } else if (row.loses_data) {
      row.text += " (data loss)";
    } else if (row.has_skipped_evidence) {
      row.text += " (partly tested)";
    }
  }
  return row;
}

// What a row that holds has not shown.
std::vector<std::string> RemarksOn(size_t index, const RunSummary& summary,
                                   const ScorecardRules& rules, ScoredRow& row) {
  std::vector<std::string> remarks;
  // Blind damage repairs no checksum, so a CRC passes as well as a MAC.
  if (row.id == "tampering" && summary.has_own_format) remarks.emplace_back("damage only");
  if (row.bound && !row.bound->skipped.empty()) remarks.emplace_back("exhaustive tests skipped");
  for (const verdict::MissingControl& missing : verdict::kMissingControls) {
    const auto lacks_it = [&](const Verdict& verdict) {
      return std::ranges::contains(verdict.unchecked, missing.sentence) &&
             rules.RowOfScenario(verdict.scenario, verdict.requirements) == index;
    };
    if (std::ranges::none_of(summary.verdicts, lacks_it)) continue;
    remarks.emplace_back(missing.remark);
    row.missing_controls.insert(missing.sentence);
  }
  return remarks;
}

// The counts beside a row are those of its own scenarios. These two tell whether its state also
// rests on others, or on additional checks.
bool FailsElsewhere(const ScoredRow& row) {
  return row.result == RowResult::kFails && row.failing.size() != row.counts.failed;
}
bool HasDefectsElsewhere(const ScoredRow& row) {
  return row.result == RowResult::kKnownDefects && row.counts.passed == row.counts.run();
}

std::string StateOf(const ScoredRow& row, bool is_complete) {
  if (row.result == RowResult::kHolds) return is_complete ? row.text : "holds (partial run)";
  if (row.result == RowResult::kFails) {
    if (row.text.starts_with("FAILS (see")) return row.text;
    return FailsElsewhere(row) ? "FAILS" : "FAILS in " + Counted(row.failing.size(), "scenario");
  }
  if (row.result != RowResult::kKnownDefects) return "not shown (" + row.text + ")";
  if (row.holds_otherwise) return Counted(row.defect_count, "known defect") + " (the rest holds)";
  const bool has_remark = row.text.ends_with(')');
  return HasDefectsElsewhere(row) && !has_remark ? row.text + " (seen elsewhere)" : row.text;
}

void AddIndirectStates(const std::vector<Scorecard>& cards, std::vector<std::string>& notes) {
  const auto first = [&](const auto& is_one) -> const ScoredRow* {
    for (const Scorecard& card : cards) {
      const auto row = std::ranges::find_if(card.rows, is_one);
      if (row != card.rows.end()) return &*row;
    }
    return nullptr;
  };
  const ScoredRow* row = first([](const ScoredRow& it) {
    return FailsElsewhere(it) && it.counts.failed == 0 && it.comparison.empty();
  });
  if (row != nullptr) {
    notes.push_back(
        "A category FAILS although its scenarios passed if an additional check, or a scenario of "
        "another category, has failed. For \"" +
        row->title + "\", that happened in " + *row->failing.begin() + ".");
  }
  row = first([](const ScoredRow& it) {
    return HasDefectsElsewhere(it) && it.counts.run() > 0 && it.comparison.empty() &&
           !it.state.ends_with("elsewhere)");
  });
  if (row != nullptr)
    notes.push_back("The known defects of \"" + row->title + "\" were seen in other checks.");
}

// Rows with the same bound share a sentence.
void AddBounds(const Scorecard& card, const std::string& of_target,
               std::vector<std::string>& notes) {
  std::map<std::string, std::vector<std::string>, std::greater<>> rows;
  for (const ScoredRow& row : card.rows) {
    if (row.bound && !(row.is_unsupported && row.bound->histories == 0))
      rows[row.bound->Text()].push_back(row.name);
  }
  for (const auto& [text, names] : rows)
    notes.push_back("For " + Join(names).append(of_target).append(", ").append(text) + ".");
}

}  // namespace

Scorecard ScorecardOf(const RunSummary& summary, const ScorecardRules& rules) {
  policy::Score score = policy::ScoreOf(summary, rules);
  Scorecard card;
  card.target = TargetTitle(summary);
  const std::set<size_t> incomplete = IncompleteRows(summary, rules);
  card.is_complete = incomplete.empty() && !rules.rows.empty();
  card.has_own_format = summary.has_own_format;
  card.differences_heading = HeadingOfDifferences(summary);
  card.counts = score.counts;
  card.defects = std::move(score.defects);
  card.fixes = FixesOf(summary, card, rules);
  for (size_t index = 0; index < score.rows.size(); ++index) {
    ScoredRow& row = card.rows.emplace_back(
        WordedRow(score.rows[index], index, rules, !incomplete.contains(index)));
    row.bound = BoundOfRow(index, summary, rules);
    const std::vector<std::string> remarks = RemarksOn(index, summary, rules, row);
    if (row.result == RowResult::kHolds && !remarks.empty()) row.text += " (" + Join(remarks) + ")";
    row.state = StateOf(row, !incomplete.contains(index));
    row.name = rules.rows[index].name;
    if (HasBaseline(summary)) CompareRow(index, card.fixes, remarks, row);
  }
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

bool IsShown(size_t row, const std::vector<Scorecard>& cards, const ScorecardRules& rules) {
  const auto is_open = [&](const Scorecard& card) {
    const RowResult result = card.rows[row].result;
    return result == RowResult::kFails || result == RowResult::kUndecided ||
           card.rows[row].comparison == "better";
  };
  return rules.asked_rows.empty() || rules.asked_rows.contains(row) ||
         std::ranges::any_of(cards, is_open);
}

const char* NameOf(RowResult result) { return verdict::NameIn(kRowResults, result); }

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
  if (!failure.defect.empty()) text += "; known defect " + failure.defect;
  return text;
}

std::string TargetsText(const ScoredDefect& defect, const std::vector<Scorecard>& cards) {
  std::string text;
  for (const size_t target : defect.targets)
    text += (text.empty() ? "" : ", ") + cards[target].target;
  return text;
}

std::vector<std::string> RowNotes(const std::vector<Scorecard>& cards) {
  std::vector<std::string> notes;
  for (const Scorecard& card : cards) {
    if (!card.fixes.empty())
      notes.push_back((cards.size() > 1 ? card.target + ": " : "") + TextOfFixes(card));
  }
  for (const Scorecard& card : cards)
    AddBounds(card, cards.size() > 1 ? " of " + card.target : "", notes);
  if (!std::ranges::all_of(cards, &Scorecard::is_complete))
    notes.emplace_back("Only part of the suite was run. A full run may find more defects.");
  for (const Scorecard& card : cards) {
    const std::string target = cards.size() > 1 ? card.target + ", " : "";
    for (const ScoredRow& row : card.rows) {
      const bool is_open = row.result == RowResult::kPartlyTested ||
                           row.result == RowResult::kNotTested ||
                           (row.result == RowResult::kKnownDefects && row.has_skipped_evidence);
      // A NATS server can do nothing about a feature that its release lacks.
      if (is_open && !row.missing.empty() && (card.has_own_format || !row.is_unsupported))
        notes.push_back(target + row.title + ": " + row.missing.front());
      for (const std::string& sentence : row.missing_controls)
        notes.push_back((target + row.title + ": ").append(sentence));
    }
  }
  AddIndirectStates(cards, notes);
  return notes;
}

}  // namespace atrest::report
