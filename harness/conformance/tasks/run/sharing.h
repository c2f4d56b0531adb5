// Gives their verdicts to scenarios that can share a cluster (cases/suite/shared_cluster.h). Only a
// pass is taken from there: any other runs again alone, so that its reproducer stands by itself.
// Errors and threads: as in scenario_attempts.h.
#pragma once

#include <vector>

#include "harness/conformance/tasks/run/scenario_attempts.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

// Whether the verdict of a history that has run alone accounts for a new violation in the shared
// cluster. A bystander's harm was judged beside the failure of another history, so a known failure
// of its own may explain it, unless that loses less.
bool ReproducesAlone(const verdict::Verdict& alone, const verdict::Finding& shared,
                     bool is_of_bystander);

// Returns a settled verdict for each index in `group`, in that order.
std::vector<verdict::Verdict> RunGroup(const std::vector<scenario::Scenario>& scenarios,
                                       const std::vector<size_t>& group, const RunContext& context);

}  // namespace atrest::runner
