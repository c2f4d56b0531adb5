// Explains a bad crash state to people: in one sentence, and as a report for maintainers.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/tasks/crash/exploration.h"
#include "harness/scenario/requirements.h"

namespace atrest::crash {

// Like DescribeCall, but "" for the files with which nats-server tests whether it can write.
std::string DescribeRelevantCall(const verdict::FileCall& call);

// "A kill after the server creates 2.blk and before it creates 2.key leaves the block 2.blk without
// its key file". `state` is what the crash leaves.
std::string DescribeCrash(const Trace& trace, const Crash& crash, const Image& state);

// Completes the result of DescribeCrash to a sentence.
std::string SummaryOf(const std::string& crash, const Violation& violation);

// The release is left to the caller.
reproduction::Failure FailureOf(const SymptomGroup& group,
                                const scenario::Requirements& requirements);

}  // namespace atrest::crash
