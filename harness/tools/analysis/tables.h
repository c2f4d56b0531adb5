// The streams and consumers of an analysis as tables for a terminal. Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

// The column "served" has the numbers for the first and the second start if they differ. Unless
// IS_VERBOSE, a long table has only the rows with findings.
std::string StreamsTable(const Analysis& analysis, bool is_verbose);
// Empty if there are no consumers.
std::string ConsumersTable(const Analysis& analysis, bool is_verbose);

}  // namespace atrest::analysis
