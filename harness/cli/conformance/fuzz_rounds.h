// The dense rounds of `atrest fuzz --baseline`.
// Errors: CommandError.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/cli/conformance/fuzz_arguments.h"
#include "harness/conformance/tasks/fuzz/campaign_report.h"

namespace atrest::cli {

struct Rounds {
  TargetArguments baseline;
  bool are_alone = false;  // The campaign has no other cases.
};

// What is left of --time and of --shrink-time. For the former, 0 means no limit.
struct TimeLeft {
  int64_t& time_ms;
  int64_t& shrink_ms;
};

// Gives the rounds half of the campaign's work and time, or all of it if they are alone.
// The result is null if none could run. The report borrows `arguments`.
std::unique_ptr<campaign::JobsOutcome> CompareWithBaseline(const FuzzArguments& arguments,
                                                           const Rounds& rounds,
                                                           const campaign::Cases& cases,
                                                           TimeLeft left, campaign::Report& report);

}  // namespace atrest::cli
