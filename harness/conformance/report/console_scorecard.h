// The scorecard as text for a terminal or a log. That of one target fits 80 columns. With several
// targets, a terminal wraps the results within their columns, and never shortens them.
// Threads: pure functions.
#pragma once

#include <ostream>
#include <vector>

#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/scorecard.h"

namespace atrest::report {

// If the rules have no categories, only the known defects are printed.
void PrintScorecards(const std::vector<Scorecard>& cards, const ScorecardRules& rules,
                     const ConsoleStyle& style, std::ostream& out);

// A line for each category that the run has touched, one for the fixes, and one for the known
// defects.
void PrintBriefScorecard(const Scorecard& card, const ScorecardRules& rules,
                         const ConsoleStyle& style, std::ostream& out);

}  // namespace atrest::report
