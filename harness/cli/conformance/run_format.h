// Decides in which format a run judges the files of its target.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/oracles/run/recognition.h"
#include "harness/conformance/tasks/run/run.h"

namespace atrest::cli {

// Probes the files of a NATS server, and treats the format as opaque if they are not recognised.
runner::Recognition SettleFormat(const std::vector<scenario::Scenario>& scenarios,
                                 const TargetArguments& given, runner::RunOptions& options);

}  // namespace atrest::cli
