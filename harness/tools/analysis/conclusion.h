// What the findings about a store mean for the exit code and the last line of a command.
// Threads: pure functions.
#pragma once

#include "harness/base/conclusion.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/finding.h"

namespace atrest::analysis {

// Its exit code is 0, 1 or 2 as AnswerOf is safe, not safe or unknown.
Conclusion ConclusionOf(const Findings& findings);
// The same, with the assumptions of the analysis.
Conclusion ConclusionOf(const Analysis& analysis);

}  // namespace atrest::analysis
