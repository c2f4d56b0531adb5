// Several targets that ran the same scenarios, side by side.
// Threads: pure functions.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

struct ComparedScenario {
  std::string scenario;
  std::vector<std::string> results;  // One for each run: "pass", "known defect js-1".
};
// The scenarios whose results differ. A run that was ended early may lack some: they are "not-run".
// Builds of one server also differ if only some of them have a new failure.
std::vector<ComparedScenario> DifferencesOf(const std::vector<verdict::RunSummary>& runs);

// A table with a column for each run. It begins with the differences, and in a short run the other
// scenarios follow.
void PrintComparison(const std::vector<verdict::RunSummary>& runs, std::ostream& out);

// One JSON document: each run's report as JsonReporter writes it, and the verdicts by scenario.
void WriteComparison(const std::vector<verdict::RunSummary>& runs,
                     const suite::ScorecardRules& rules, std::ostream& out);

}  // namespace atrest::report
