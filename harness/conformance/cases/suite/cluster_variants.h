// Moves the history of a single server to three replicas, and checks it through each of them.
// docs/reference/cluster-faults.md describes the result.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::suite {

enum class ClusterFault {
  // One node misses a part of the history, and returns in this way.
  kSnapshot,
  kLog,
  kEmptyDisk,
  // The history's own restarts hit one node after the other, or all at once.
  kRolling,
  kWhole,
};

// The node leaves before the write at `position`, counted from 1. For 0, it leaves in the middle.
// Returns nothing if the history or a target with these capabilities does not allow that.
std::optional<scenario::Scenario> InCluster(scenario::Scenario history, ClusterFault fault,
                                            size_t position,
                                            const std::vector<std::string>& capabilities);

}  // namespace atrest::suite
