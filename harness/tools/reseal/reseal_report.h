// What was resealed: for people as text, for scripts as JSON.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

// OUT: where the copy is.
std::string PrintSummary(const Request& request, const Summary& summary, const std::string& out);
std::string SummaryJson(const Request& request, const Summary& summary, const std::string& out);

}  // namespace atrest::reseal
