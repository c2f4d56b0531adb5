// What `atrest run --gate` takes of the suite: the rows about encryption on a single server, with
// their short histories, and one restart of a cluster.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/scenario.h"

namespace atrest::suite {

std::set<size_t> RowsOfGate(const ScorecardRules& rules);

// Whether the gate has this scenario or variant.
bool IsInGate(const scenario::Scenario& scenario, const ScorecardRules& rules);

}  // namespace atrest::suite
