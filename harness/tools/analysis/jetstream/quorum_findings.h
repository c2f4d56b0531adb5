// Whether the Raft groups of a cluster can elect their leaders, without which nothing is served.
// The size of a cluster comes from its metadata. Of the other groups, only those of streams and
// durable consumers in files count.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/node_servers.h"

namespace atrest::analysis::jetstream {

// Several NODES are taken for all that will run. A single one is taken for a part of its cluster.
// FOLDERS are those of the store.
Findings QuorumFindings(const stores::jetstream::ClusterNodes& nodes,
                        const std::vector<stores::jetstream::StreamFolder>& folders,
                        const Commands& commands);

// Reports the nodes that have more Raft groups than RELEASE starts under their configuration.
Findings GroupLimitFindings(const stores::jetstream::ClusterNodes& nodes,
                            const std::vector<stores::jetstream::StreamFolder>& folders,
                            const NodeServers& servers, const Release& release);

// Returns a sentence about the size of the cluster, or "" unless it has further nodes.
std::string QuorumText(const stores::jetstream::ClusterNodes& nodes);

}  // namespace atrest::analysis::jetstream
