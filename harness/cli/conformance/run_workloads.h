// Lets a run test crash workloads beside its scenarios, as `run --ci` and `replay DEFECT` do.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::cli {

// The ids of the supplied workloads, for all kinds of server.
std::vector<std::string> WorkloadIds(const suite::Suite& suite, env::FileSystem& files);

// Makes `options` examine each scenario whose id begins with "crash/". That tests the server alone,
// without the store tools and the comparison with an unencrypted store. `suite` and `files` must
// outlive the run.
void ExamineAsWorkloads(const TargetArguments& target, verdict::CrashModel model,
                        const suite::Suite& suite, env::FileSystem& files,
                        runner::RunOptions& options);

// Returns the supplied workloads for the target that match one of `patterns`, or all if there is no
// pattern, and calls ExamineAsWorkloads with the model that includes all others.
std::vector<scenario::Scenario> AddWorkloads(const TargetArguments& target,
                                             const std::vector<std::string>& patterns,
                                             const suite::Suite& suite, env::FileSystem& files,
                                             runner::RunOptions& options);

}  // namespace atrest::cli
