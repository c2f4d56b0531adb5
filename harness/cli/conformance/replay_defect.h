// `atrest replay js-1`: runs the scenarios and crash workloads of a known defect, and answers only
// whether a server has that defect.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"

namespace atrest::cli {

// Returns "js-1" for "js-1", "#js-1" or "JS-1", and "" for a word that does not look like an id.
std::string DefectIdIn(const std::string& word);

// Returns 1 if one of the targets has the defect, 0 if none has, and 2 if that is inconclusive.
// `root` is as it was given.
ExitCode ReplayDefect(const std::string& id, std::vector<TargetArguments> targets,
                      const std::string& root, const runner::RunOptions& options,
                      const ReportArguments& reports);

}  // namespace atrest::cli
