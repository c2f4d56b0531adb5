// The part of `atrest judge` that needs no stores: it joins the results of shards, decides them
// under another list, and updates a list from them.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/runner/run_results.h"

namespace atrest::cli {

struct JudgeArguments {
  std::vector<std::string> paths;  // There is at least one.
  std::string root;
  std::string known;
  bool update = false;
  bool strict = false;
  ReportArguments reports;
};

// The command that reads the same runs, without further options.
std::string CommandOf(const JudgeArguments& arguments);

// It is false if one saved run is to be checked again from its observations and stores.
bool NeedsOnlyResults(const JudgeArguments& arguments);

// The results in the directory of one saved run. There are none if its command saves none.
std::optional<runner::RunResults> ResultsBeside(const runner::KeptHead& head,
                                                const std::string& directory);

verdict::ExitCode JudgeResults(const JudgeArguments& arguments);

}  // namespace atrest::cli
