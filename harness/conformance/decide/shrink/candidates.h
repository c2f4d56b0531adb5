// The removals that the shrinker (minimise.h) tries, for use by another search strategy such as
// RapidCheck's. They are implemented in drop.cc.
// Threads: pure functions.
#pragma once

#include <functional>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::shrink {

// Returns alternative changes to `scenario`, the largest first. Each removes steps or parts of
// steps and then repairs the scenario (repair.h). The repair can restore what was removed.
std::vector<std::function<void(scenario::Scenario&)>> DropCandidates(
    const scenario::Scenario& scenario);

}  // namespace atrest::shrink
