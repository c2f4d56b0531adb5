// Lets a run try every short history beside its scenarios (conformance/tasks/exhaustive).
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "harness/conformance/tasks/run/run.h"

namespace atrest::cli {

// The exhaustive tests that the target can perform and that match one of `patterns`, or all if
// there is none.
std::vector<scenario::Scenario> TrialScenarios(const std::vector<std::string>& patterns,
                                               const runner::RunOptions& options);

// The number of steps in the histories of an exhaustive test.
using TrialDepth = std::function<size_t(const std::string& test)>;

struct ExhaustiveBounds {
  TrialDepth depth;
  bool is_quick = false;
  bool is_gate = false;
  bool is_baseline = false;
};

// Makes `options` examine the exhaustive tests too. `suite` and `files` must outlive the run.
// REQUIRES: `options` has its `settle`, its `profile` and its `baseline`, if it is to have them.
void ExamineTrials(const ExhaustiveBounds& bounds, const suite::Suite& suite,
                   env::FileSystem& files, runner::RunOptions& options);

}  // namespace atrest::cli
