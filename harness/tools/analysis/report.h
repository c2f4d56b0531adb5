// Prints findings in the same way for every verb, as text and as JSON (docs/reference/json.md).
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

// Labelled paragraphs, the worst first, followed by the next step unless WITH_NEXT is false.
// Findings that differ only in their place are printed as one. Control characters are escaped.
std::string FindingsText(const Findings& findings, bool with_next = true);
// The same without the next step. Unless IS_VERBOSE, it has only a few findings of each kind.
std::string FindingsWithin(const Findings& findings, bool is_verbose);
// The paragraph that says safe, not safe or unknown.
std::string AnswerText(const Analysis& analysis, const char* label = "Answer");
std::string AssumptionsText(const Assumptions& assumed);
std::string NextStepText(const NextStep& step);
// One sentence for an error message: the place and cause of the worst finding, and the number of
// further ones. Empty if the findings are safe.
std::string WorstFindingText(const Findings& findings);

// An array with an object for each finding.
nlohmann::ordered_json FindingsJson(const Findings& findings);
nlohmann::ordered_json AssumptionsJson(const Assumptions& assumed);
nlohmann::ordered_json NextStepJson(const NextStep& step);
// Commands report this object as their member "analysis".
nlohmann::ordered_json AnalysisJson(const Analysis& analysis);

}  // namespace atrest::analysis
