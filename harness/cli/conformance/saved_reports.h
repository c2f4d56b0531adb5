// Completes the saved reports of failures after a run, with what the register of defects says.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/env/env.h"

namespace atrest::cli {

// Adds the id, the summary, the releases and the page of a defect to the report at `path`. It does
// nothing if there is no such defect or report.
void NameDefectInReport(const std::string& path, const std::string& id,
                        const suite::ScorecardRules& rules, env::FileSystem& files);

// Does so for the crash states of a run, and for its scenarios if they were saved in `keep`.
void NameDefectsInReports(const verdict::RunSummary& summary, const std::string& keep,
                          const suite::ScorecardRules& rules, env::FileSystem& files);

}  // namespace atrest::cli
