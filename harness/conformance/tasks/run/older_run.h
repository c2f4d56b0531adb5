// Migrates a saved run without results.json, which `run` wrote before 0.10, and `replay` and
// `measured` up to 0.11. Its results are the verdicts that it has recorded for its scenarios.
// Errors: kInvalid "PATH: why" for a folder that is no such run, or is not complete.
// Threads: none shared.
#pragma once

#include <string>

#include "harness/conformance/tasks/run/run_results.h"

namespace atrest::runner {

// No list has been applied to these verdicts.
Result<RunResults> ReadOlderRun(env::FileSystem& files, const std::string& directory);

}  // namespace atrest::runner
