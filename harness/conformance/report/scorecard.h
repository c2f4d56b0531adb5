// What a run has shown, as one result for each question that a user has, followed by its failures
// and the known defects that it has met. Every report format renders the same Scorecard.
//
// A scenario is counted in exactly one row. A failure also affects the row of the requirement that
// it violates, so plaintext that is found during a test of key rotation fails both rows.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

using suite::ScorecardRules;

enum class RowResult { kHolds, kKnownDefects, kFails, kUndecided, kPartlyTested, kNotTested };

// Each scenario is in exactly one count.
struct ScenarioCounts {
  size_t passed = 0;
  size_t failed = 0;
  size_t known = 0;
  size_t undecided = 0;  // This includes timeouts and errors of the harness.
  size_t disputed = 0;
  size_t skipped = 0;
  size_t differs = 0;  // A target with its own format behaved differently from NATS Streaming.

  size_t run() const { return passed + failed + known + undecided + disputed; }
  size_t total() const { return run() + skipped + differs; }
};

struct ScoredRow {
  std::string id;
  std::string title;
  RowResult result = RowResult::kNotTested;
  bool is_unsupported = false;  // The row is untested or partly tested for lack of its feature.
  std::string short_text = {};  // "3 known defects"
  std::string text = {};        // "3 known defects (data loss)"
  ScenarioCounts counts = {};
  std::set<std::string> defects = {};  // The ids of those that are in the register.
  // Its own scenarios, and those of other rows whose failures affect it.
  std::set<std::string> scenarios = {};
};

struct ScoredFailure {
  std::string summary;
  std::string requirement;
  verdict::Suite suite = verdict::Suite::kConformance;
  bool fails_run = true;
  std::vector<std::string> scenarios = {};  // Never empty.
  std::string defect = {};  // Its id, if it is on record although the list in use lacks it.
};

struct ScoredDefect {
  suite::Defect defect;
  std::set<std::string> scenarios = {};
  std::vector<size_t> targets = {};  // Only DefectsOf sets these indices.
};

struct Scorecard {
  std::string target;       // With its version.
  bool is_complete = true;  // Every scenario for this kind of server has a verdict.
  ScenarioCounts counts;
  std::vector<ScoredRow> rows;
  std::vector<ScoredFailure> failures;  // One for each cause, the most serious first.
  std::vector<ScoredDefect> defects;    // By cost, and then in the order of the register.
  // How a target with its own format differs from NATS Streaming. This affects no row.
  std::vector<ScoredFailure> differences;
};

// Whether the verdict shows only that a target with its own format differs from NATS Streaming.
bool IsMereDifference(const verdict::Verdict& verdict, const verdict::RunSummary& summary);

Scorecard ScorecardOf(const verdict::RunSummary& summary, const ScorecardRules& rules);
std::vector<Scorecard> ScorecardsOf(const std::vector<verdict::RunSummary>& runs,
                                    const ScorecardRules& rules);

// The defects of all cards by cost, each once.
std::vector<ScoredDefect> DefectsOf(const std::vector<Scorecard>& cards);

// The remaining functions give the wording that the formats share.

const char* NameOf(RowResult result);  // "known-defects"
const char* HeadingOf(suite::DefectCost cost);
inline constexpr char kUnsupportedText[] = "not supported";
inline constexpr char kDifferencesHeading[] = "Differences from NATS Streaming";
// "41 of 45 passed, 2 skipped"; empty if there are no scenarios.
std::string CountsText(const ScenarioCounts& counts);
// "D-01, in crypto/a and 3 more; on record as stan-6".
std::string PlaceText(const ScoredFailure& failure);
// The names of the targets that have a defect from DefectsOf.
std::string TargetsText(const ScoredDefect& defect, const std::vector<Scorecard>& cards);
// A sentence if a card is not complete; empty otherwise.
std::string SelectionNote(const std::vector<Scorecard>& cards);

}  // namespace atrest::report
