// The score of a run (decide/policy/categories.h) in words, with its failures. Every report format
// renders the same Scorecard.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/decide/policy/categories.h"
#include "harness/conformance/report/short_histories.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

using policy::CategoryResult;
using policy::ScenarioCounts;
using policy::ScoredDefect;
using suite::ScorecardRules;

struct ScoredRow : policy::Category {
  std::string id;
  std::string title;
  std::string text = {};  // For JSON.
  // For people: holds, known defects, FAILS or not shown, each with its reason.
  std::string state = {};
  std::string name = {};  // By which a user asks for it.
  std::optional<RowBound> bound = {};
  std::set<std::string> missing_controls = {};  // Sentences on its searches that could not fail.
  std::string comparison = {};  // With a baseline: "better", "same" or "worse", if that is known.
};

struct ScoredFailure {
  std::string summary;
  std::string requirement;
  verdict::Suite suite = verdict::Suite::kConformance;
  bool fails_run = true;
  std::vector<std::string> scenarios = {};  // Never empty.
  std::string defect = {};        // Its id, if it is on record although the list in use lacks it.
  std::string defect_label = {};  // The same for people.
  std::string on_baseline = {};
};

// Harm that the baseline has shown, and that the target lacks.
struct ScoredFix {
  std::string defect;  // Its id, if it is on record.
  std::string summary;
  bool is_partial = false;  // The target shows that defect elsewhere.
  std::set<std::string> scenarios = {};
  std::set<size_t> rows = {};
};

struct Scorecard {
  std::string target;       // With its version.
  bool is_complete = true;  // Every scenario for this kind of server has a verdict.
  bool has_own_format = false;
  ScenarioCounts counts;
  std::vector<ScoredRow> rows;
  std::vector<ScoredFailure> failures;  // One for each cause, the most serious first.
  std::vector<ScoredDefect> defects;    // By cost, and then in the order of the register.
  // How the target differs from a NATS server without harm. This affects no category.
  std::vector<ScoredFailure> differences;
  std::string differences_heading;
  std::vector<ScoredFix> fixes;
  std::set<std::string> intents;  // The reasons of the regressions that are accepted.
};

Scorecard ScorecardOf(const verdict::RunSummary& summary, const ScorecardRules& rules);
std::vector<Scorecard> ScorecardsOf(const std::vector<verdict::RunSummary>& runs,
                                    const ScorecardRules& rules);

// The defects of all cards by cost, each once.
std::vector<ScoredDefect> DefectsOf(const std::vector<Scorecard>& cards);

// The remaining functions give the wording that the formats share.

const char* NameOf(CategoryResult result);  // "known-defects"
const char* HeadingOf(suite::DefectCost cost);
// If the user has named categories, another one is shown only if it fails or is inconclusive for a
// target.
bool IsShown(size_t category, const std::vector<Scorecard>& cards, const ScorecardRules& rules);

inline constexpr char kUnsupportedText[] = "not supported";
const char* HeadingOfDifferences(const verdict::RunSummary& summary);
// "41 of 45 passed, 2 skipped"; empty if there are no scenarios.
std::string CountsText(const ScenarioCounts& counts);
// "D-01, in crypto/a and 3 more; known defect stan-6".
std::string PlaceText(const ScoredFailure& failure);
// The names of the targets that have a defect from DefectsOf.
std::string TargetsText(const ScoredDefect& defect, const std::vector<Scorecard>& cards);
// The sentences below the categories: their bounds, that a card is not complete, and why a category
// fails although none of its scenarios has failed.
std::vector<std::string> CategoryNotes(const std::vector<Scorecard>& cards);

}  // namespace atrest::report
