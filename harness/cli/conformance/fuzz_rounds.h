// The dense rounds of `atrest fuzz --baseline`.
// Errors: CommandError.
// Threads: one.
#pragma once

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/fuzz/campaign/campaign_report.h"
#include "harness/conformance/fuzz/compare/comparison.h"

namespace atrest::cli {

// As a value of --property, this selects the rounds. Each case is then one dense history.
inline constexpr char kDenseProperty[] = "property/dense";

// Gives the rounds about half of the campaign's work, or with `are_alone` all of it, and takes
// their share of the time out of `jobs`. The left server of the plan is the baseline.
void CompareWithBaseline(compare::Plan plan, const TargetArguments& baseline,
                         const TargetArguments& target, bool are_alone, campaign::JobOptions& jobs,
                         campaign::Report& report);

}  // namespace atrest::cli
