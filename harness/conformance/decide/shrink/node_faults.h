// Reductions for scenarios with faults of single nodes. An execution of such a scenario takes many
// seconds, so steps that only make sense together are removed together.
// Threads: one.
#pragma once

#include "harness/conformance/decide/shrink/search.h"

namespace atrest::shrink {

// Tries a single start in check_replicas, no consumers, and no faults of each node in turn.
void DropNodeFaults(Search& search);

// Tries the simpler variants of a history in a cluster, the simplest first: a single server, no
// absence of a node, and its return from the log.
void SimplifyAbsences(Search& search);

// Removes the steps for which their node is in the wrong state. It leaves everything after the
// first role such as "leader" alone, because only an execution can tell which node that is.
void DropImpossibleNodeSteps(scenario::Scenario& scenario);

}  // namespace atrest::shrink
