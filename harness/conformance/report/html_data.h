// The scenarios of a report in HTML as its page's script reads them: one JSON object.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/report/scorecard.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// {"targets": [name], "kinds": [name], "suites": [name], "requirements": [id], "rows": [...],
//  "details": [HTML]}. A row is [id, title, suite, [requirement], [cell]], a cell [kind, seconds,
// detail] or [kind, seconds], and null for a scenario that a run did not come to; suites,
// requirements, kinds and details by index. Safe within <script>.
// The member "questions" has the rows of the scorecard, as {id: {"title", "scenarios": [id]}}.
std::string ScenarioData(const std::vector<verdict::RunSummary>& runs,
                         const std::vector<Scorecard>& cards);

}  // namespace atrest::report
