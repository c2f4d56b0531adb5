// Runs many trials in worker processes, saves those with a disagreement, and shrinks one of each
// kind to a minimal scenario.
// Errors: kIo if there are no worker processes. The troubles of a trial are part of its result.
// Threads: requires that the process has only one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/tally.h"
#include "harness/scenario/requirements.h"

namespace atrest::crosscheck {

struct RunOptions {
  Servers servers = {};
  Tool tool = {};
  scenario::Requirements requirements = {};
  std::set<std::string> verbs = {};
  uint64_t seed = 1;  // Of the first trial of each family; each later trial adds 1.
  uint64_t singles = 0;
  uint64_t clusters = 0;
  uint64_t stans = 0;
  std::vector<std::string> replays = {};  // The folders of saved trials to examine again.
  uint64_t steps = 60;
  std::optional<Ending> ending = {};  // For all histories that can have it.
  uint64_t jobs = 1;
  uint64_t shrink_runs = 100;  // For each command and kind of disagreement; 0 for no shrinking.
  std::string out = {};        // The folder for saved trials.
  std::function<void(const std::string&)> print = {};
};

// Returns the results in a fixed order. After an interruption, those that are done.
Result<std::vector<TrialResult>> RunTrials(const RunOptions& options);

// A minimal trial is saved in the folder minimal-COMMAND-KIND of `options.out`.
Status ShrinkDisagreements(const RunOptions& options, const std::vector<TrialResult>& results);

}  // namespace atrest::crosscheck
