// The checkers that need no file: what consensus, nodes and clients promise, seen from the history
// alone. One of them a file.
// Ownership: whoever makes them. Threads: one.
#pragma once

#include <memory>

#include "harness/conformance/execute/checker.h"

namespace atrest::cluster {

// One leader a term.
std::unique_ptr<Checker> MakeLeaderChecker();
// The same entry at the same index on all nodes, at every start; none left out but those that a
// snapshot stands for.
std::unique_ptr<Checker> MakeAppliedChecker();
// What is delivered was published; within an epoch a subscription gets new messages in order.
// Whether it is what is stored, is asked by stored_check.h.
std::unique_ptr<Checker> MakeDeliveryChecker();
// Whoever subscribes when all faults are over gets every acknowledged message, from the first on,
// and no gap.
std::unique_ptr<Checker> MakeReadBackChecker();

}  // namespace atrest::cluster
