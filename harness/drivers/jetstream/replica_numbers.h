// Collects the numbers that each node of a cluster reports about its own replicas.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/drivers/jetstream/cluster_state.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::driver {

inline constexpr char kReplicaPage[] = "/jsz?accounts=true&streams=true&consumers=true&config=true";

// `pages` has each node's answer to kReplicaPage. Returns the numbers on which the group's members
// must agree once they have settled, or kNotFound if a member does not report its replica.
Result<std::vector<verdict::ReplicaNumber>> ReplicaNumbersOf(
    const ReplicaGroup& group, const std::map<std::string, std::string>& pages);

}  // namespace atrest::driver
