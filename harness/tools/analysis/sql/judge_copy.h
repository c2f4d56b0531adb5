// Decides which findings about an SQL store still apply to a dump or file store written from it.
// Threads: pure functions.
#pragma once

#include "harness/tools/analysis/judgement.h"

namespace atrest::analysis::sql {

// INPUT is the analysis of the SQL store, and OUTPUT that of its copy.
Judgement JudgeCopy(Analysis input, Analysis output);

}  // namespace atrest::analysis::sql
