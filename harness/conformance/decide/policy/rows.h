// What a run has shown about each question that a user has, and the known defects that it has met.
//
// A scenario is counted in exactly one row. A failure also affects the row of the requirement that
// it violates, so plaintext that is found during a test of key rotation fails both rows.
// For a store with its own format, a failure affects only the row of its cause. A harmless
// difference from NATS Streaming 0.25.6 affects only the last row, and so does a failure of
// JetStream that also shows without the change of encryption.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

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

struct Row {
  RowResult result = RowResult::kNotTested;
  bool is_unsupported = false;  // The row is untested or partly tested for lack of its feature.
  ScenarioCounts counts = {};
  // Its own scenarios, and those of other rows whose failures affect it.
  std::set<std::string> scenarios = {};

  // The new failures: their scenarios, their suites, and the rows of what they violate.
  std::set<std::string> failing = {};
  std::set<verdict::Suite> failing_suites = {};
  std::set<size_t> failing_subjects = {};
  bool fails_run = false;

  // The known defects.
  size_t defect_count = 0;
  std::set<std::string> defects = {};  // The ids of those that are in the register.
  bool loses_data = false;
  bool holds_otherwise = false;  // The scenarios that prove the row have all passed.

  std::vector<std::string> missing = {};  // The evidence that it lacks, the most informative first.
  bool has_skipped_evidence = false;      // The target could not give some of that.
};

struct ScoredDefect {
  suite::Defect defect;
  std::set<std::string> scenarios = {};
  std::vector<size_t> targets = {};  // Only a report on several targets sets these indices.
};

struct Score {
  ScenarioCounts counts;
  std::vector<Row> rows;              // One for each row of the rules.
  std::vector<ScoredDefect> defects;  // By cost, and then in the order of the register.
};

// The row in which the scenario is counted. REQUIRES: there is a row.
size_t RowOfVerdict(const verdict::Verdict& verdict, const Mode& mode,
                    const suite::ScorecardRules& rules);

Score ScoreOf(const verdict::RunSummary& summary, const suite::ScorecardRules& rules);

}  // namespace atrest::policy
