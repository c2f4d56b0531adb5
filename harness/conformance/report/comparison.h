// Several targets that ran the same scenarios, side by side.
// Threads: pure functions.
#pragma once

#include <ostream>
#include <vector>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// A table of the scenarios whose verdicts differ, a row a scenario and a column a target. A run
// that was ended early may lack some: they are "not-run".
void PrintComparison(const std::vector<verdict::RunSummary>& runs, std::ostream& out);

// One JSON document: each run's report as JsonReporter writes it, and the verdicts by scenario.
void WriteComparison(const std::vector<verdict::RunSummary>& runs,
                     const suite::ScorecardRules& rules, std::ostream& out);

// The gravest of the runs' exit codes.
verdict::ExitCode ExitCodeOf(const std::vector<verdict::RunSummary>& runs);

}  // namespace atrest::report
