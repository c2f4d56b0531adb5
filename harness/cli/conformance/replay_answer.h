// `atrest replay FILE`: answers only whether a server has the bug that a scenario, a
// crash workload or a saved crash state shows.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::cli {

struct FileQuestion {
  scenario::Scenario scenario;
  verdict::CrashModel model = verdict::CrashModel::kXfs;  // It applies to a crash workload.
  std::string state = {};  // If it is set, the crash state in this folder is tested instead.
};

// The exit code of the result is 1 if the bug is present, 0 if it is absent, and 2 if that is
// inconclusive. `options` must run the scenario in this process, and ask about the bug in `settle`.
verdict::RunSummary AnswerFile(const FileQuestion& question, const TargetArguments& target,
                               runner::RunOptions options, const suite::Suite& suite,
                               env::FileSystem& files);

// Prints the steps or the failures of each run if `shows_steps`, and then the answers and the
// known defects that were recognised. The runs are results of AnswerFile.
void PrintFileAnswers(const std::string& file, const std::vector<verdict::RunSummary>& runs,
                      const suite::ScorecardRules& rules, const ReportArguments& reports,
                      bool shows_steps);

}  // namespace atrest::cli
