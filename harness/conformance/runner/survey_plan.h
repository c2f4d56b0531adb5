// Plans the steps that find out what remains after a failed scenario (judge/jetstream/survey.h).
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/circumstances.h"

namespace atrest::runner {

// Returns `reads`, with a restart before them unless the server runs and can read every stream.
// There are no steps if that takes a restart of a cluster, or if no start has had the right keys.
std::vector<scenario::Step> PlanSurvey(const scenario::Scenario& scenario,
                                       const verdict::History& history,
                                       std::vector<scenario::Step> reads);

}  // namespace atrest::runner
