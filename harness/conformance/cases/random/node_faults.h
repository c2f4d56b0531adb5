// Generates scenarios in which one cluster node at a time suffers a fault while clients publish
// and consume, and which end with check_replicas. The generator knows which files a server has and
// what operators do, but no defect of any server.
// Threads: pure functions.
#pragma once

#include <cstdint>

#include "harness/scenario/scenario.h"

namespace atrest::generate {

struct GenerateOptions;

enum class NodeFaults { kNone, kKills, kDamage, kPauses, kRollingChanges };

// Sets the steps, keys, needs and cluster of `scenario`.
void GenerateNodeFaults(NodeFaults faults, uint64_t seed, const GenerateOptions& options,
                        scenario::Scenario& scenario);

}  // namespace atrest::generate
