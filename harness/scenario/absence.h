// The absence of a node: it ends, may lose its disk, and returns with the settings of the others.
// Clients must not notice that, so to the oracles such a cluster is still one server.
// Threads: pure functions.
#pragma once

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// Its messages only serve to leave an absent node far behind.
inline constexpr char kBacklogChannel[] = "backlog";

// Whether the step removes everything in the directory of a server or a node.
bool EmptiesDisk(const Action& action);

// Whether the scenario has a cluster whose nodes differ only by absences, and in which a majority
// has all data whenever a client acts.
bool HasOnlyAbsences(const Scenario& scenario);

}  // namespace atrest::scenario
