// The scorecard and the known defects as sections of the HTML report. The page's script follows
// their links: "#row=ID" lists the scenarios of a row, and "#ID" opens a defect.
// Threads: pure functions.
#pragma once

#include <pugixml.hpp>
#include <vector>

#include "harness/conformance/report/scorecard.h"

namespace atrest::report {

void AddScorecard(pugi::xml_node parent, const std::vector<Scorecard>& cards,
                  const ScorecardRules& rules);
void AddKnownDefects(pugi::xml_node parent, const std::vector<Scorecard>& cards,
                     const ScorecardRules& rules);

}  // namespace atrest::report
