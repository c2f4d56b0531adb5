// What `run` and `replay` share: the options of a run on one target, and the reports of the same
// run on several targets or builds.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/cli/conformance/target.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/tasks/run/run.h"

namespace atrest::cli {

// Completes `options` for the target. `root` is as it was given. The caller adds a reference.
runner::RunOptions RunOptionsFor(const Target& target, const std::string& root,
                                 runner::RunOptions options);

using RunTarget =
    std::function<verdict::RunSummary(const Target& target, const runner::RunEvents&)>;

// Runs each target in turn, and writes one set of reports with a column for each. The console shows
// each run, and PrintSideBySide can follow. It ends early if a run is interrupted.
std::vector<verdict::RunSummary> RunSideBySide(const std::vector<Target>& targets,
                                               const ReportArguments& reports,
                                               const suite::ScorecardRules& rules,
                                               const RunTarget& run);
void PrintSideBySide(const std::vector<verdict::RunSummary>& runs, const ReportArguments& reports,
                     const suite::ScorecardRules& rules);

// The gravest exit code of the runs. If a signal has ended the last one early, it ends this process
// too, so that a shell script that waits for it stops as well.
ExitCode ExitCodeOrSignal(const std::vector<verdict::RunSummary>& runs);

}  // namespace atrest::cli
