// What a run has shown about each question that a user has, and the known defects that it has met.
//
// A scenario is counted in exactly one category. A failure also affects the category of the
// requirement that it violates, so plaintext that is found during a test of key rotation fails both
// categories. For a store with an opaque format, a failure affects only the category of its cause.
// A harmless difference from NATS Streaming 0.25.6 affects only the last category, and so does a
// failure of JetStream that also shows without the change of encryption.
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

enum class CategoryResult { kHolds, kKnownDefects, kFails, kUndecided, kPartlyTested, kNotTested };

// Each scenario is in exactly one count.
struct ScenarioCounts {
  size_t passed = 0;
  size_t failed = 0;
  size_t known = 0;
  size_t undecided = 0;  // This includes timeouts and errors of the harness.
  size_t disputed = 0;
  size_t skipped = 0;
  size_t differs = 0;  // A target with an opaque format behaved differently from NATS Streaming.

  size_t run() const { return passed + failed + known + undecided + disputed; }
  size_t total() const { return run() + skipped + differs; }
};

struct Category {
  CategoryResult result = CategoryResult::kNotTested;
  // The category is untested or partly tested for lack of its feature.
  bool is_unsupported = false;
  ScenarioCounts counts = {};
  // Its own scenarios, and those of other categories whose failures affect it.
  std::set<std::string> scenarios = {};

  // The new failures: their scenarios, their suites, and the categories of what they violate.
  std::set<std::string> failing = {};
  std::set<verdict::Suite> failing_suites = {};
  std::set<size_t> failing_subjects = {};
  bool fails_run = false;

  // The known defects.
  size_t defect_count = 0;
  std::set<std::string> defects = {};  // The ids of those that are in the register.
  bool loses_data = false;
  bool holds_otherwise = false;  // The scenarios that prove the category have all passed.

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
  std::vector<Category> rows;         // One for each category of the rules.
  std::vector<ScoredDefect> defects;  // By cost, and then in the order of the register.
};

// The category in which the scenario is counted. REQUIRES: there is a category.
size_t RowOfVerdict(const verdict::Verdict& verdict, const Mode& mode,
                    const suite::ScorecardRules& rules);

Score ScoreOf(const verdict::RunSummary& summary, const suite::ScorecardRules& rules);

}  // namespace atrest::policy
