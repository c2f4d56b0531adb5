// Turns the crash states of a workload into a verdict. Each symptom becomes a finding under the
// weakest model that shows it, is compared with what happens to an unencrypted store, and has its
// simplest state saved.
// Errors: they are in the verdict.
// Threads: as the drivers that it makes.
#pragma once

#include <string>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/oracles/crash/saved_state.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/tasks/crash/exploration.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/env/env.h"

namespace atrest::crash {

struct ExamineOptions {
  ExplorationOptions exploration = {};
  bool compares_unencrypted = true;
  std::string keep = {};              // The folder for saved states; "" if none are saved.
  std::string target_arguments = {};  // For commands: " --target nats-server --server ./my-server".
  std::string name = {};              // How a command names the workload, unless by its id.
  // These two are for the reports beside the saved states.
  std::string release = {};
  reproduction::Launcher launcher = {};
};

// FILES is the file system that SUITE was opened on, and on which states are saved.
verdict::Verdict Examine(const scenario::Scenario& scenario, const ExamineOptions& options,
                         const suite::Suite& suite, env::FileSystem& files);

// Judges a saved state again. Nothing is recorded.
verdict::Verdict ExamineSaved(const SavedState& state, const StateJudgeOptions& options);

}  // namespace atrest::crash
