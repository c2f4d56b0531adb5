// Loads the rules of the scorecard for a command, and finds the page that its links lead to. That
// is in the checkout or the installation, unless ATREST_DOCS_URL names a published copy of docs/.
// Errors: CommandError (command.h).
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"

namespace atrest::cli {

suite::ScorecardRules ScorecardRulesOf(const suite::Suite& suite);

// The same without the category of each scenario, for which all their files must be read.
suite::ScorecardRules RowRulesOf(const suite::Suite& suite);

// The same without categories, for a run whose workloads are not the scenarios of the suite.
suite::ScorecardRules DefectRulesOf(const suite::Suite& suite);

// What a mistyped pattern may have meant: the names of the categories, and the ids of the
// scenarios.
std::vector<std::string> SelectableNames(const suite::ScorecardRules& rules);

}  // namespace atrest::cli
