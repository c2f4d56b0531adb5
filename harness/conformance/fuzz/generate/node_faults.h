// Generates scenarios in which one cluster node at a time suffers a fault while clients publish
// and consume, and which end with check_replicas. The generator knows which files a server has and
// what operators do, but no defect of any server.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::generate {

enum class NodeFaults { kNone, kKills, kDamage, kPauses, kRollingChanges };

// Sets the steps, keys, needs and cluster of `scenario`, for a target with these capabilities.
void GenerateNodeFaults(NodeFaults faults, uint64_t seed, size_t steps,
                        const std::set<std::string>& capabilities, scenario::Scenario& scenario);

}  // namespace atrest::generate
