// Completes the reports of saved crash states after a run.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/env/env.h"

namespace atrest::cli {

// A saved state's report is written before its failure is compared with the lists. This adds the
// name of the defect to it.
void NameDefectsInReports(const verdict::RunSummary& summary, const suite::ScorecardRules& rules,
                          env::FileSystem& files);

}  // namespace atrest::cli
