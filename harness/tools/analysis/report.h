// Prints findings in the same way for every verb, as text and as JSON (docs/inspect-json.md).
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

// Labelled paragraphs, the worst first, followed by the steps to take unless WITH_NEXT is false.
// Findings that differ only in their place are printed as one. Control characters are escaped.
std::string FindingsText(const Findings& findings, bool with_next = true);
// The paragraph "Answer": safe, not safe or unknown, and for which releases.
std::string AnswerText(const Analysis& analysis);
// One sentence for an error message: the place and cause of the worst finding, and the number of
// further ones. Empty if the findings are safe.
std::string WorstFindingText(const Findings& findings);

// An array with an object for each finding.
nlohmann::ordered_json FindingsJson(const Findings& findings);
// An object with the members "answer", "server", "releases", "streams" and "findings". Verbs
// report it as their member "analysis".
nlohmann::ordered_json AnalysisJson(const Analysis& analysis);

}  // namespace atrest::analysis
