// The findings about the nodes of a cluster: what their Raft logs add to the streams, and whether
// the cluster's metadata keeps the streams. A cluster deletes every stream and consumer that its
// metadata does not list. The ID of each finding about the metadata begins with "cluster-".
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/node_servers.h"

namespace atrest::analysis::jetstream {

// The findings about one stream and its consumers.
void AddReplicaFindings(StreamCase& stream);

// The blocks that a server had only begun in the log of an encrypted Raft GROUP, and fails to open.
std::vector<uint64_t> EmptyBlocksWithoutKey(const stores::jetstream::StreamFolder& group,
                                            const stores::jetstream::StreamFiles& files);

// The findings about the blocks of the log of one Raft GROUP.
Findings GroupBlockFindings(const stores::jetstream::StreamFolder& group,
                            const stores::jetstream::StreamFiles& files,
                            const AssumedServer& server, const Release& release,
                            const Commands& commands);

// The findings about each node as a whole. FOLDERS are those of the store.
void AddNodeFindings(const stores::jetstream::ClusterNodes& nodes,
                     const std::vector<stores::jetstream::StreamFolder>& folders,
                     const NodeServers& servers, Findings& findings);

// What follows if a replica lacks messages that the others have, in whole sentences.
inline constexpr char kGapSpreads[] =
    "While a replica with such a gap leads, every node that catches up from its snapshot DELETES "
    "these messages too, so the gap can spread to all replicas.";

// Whether an account in DIRECTORY has a directory for Raft groups, be it empty.
bool HasRaftDirectory(const std::string& directory);

// The ID by which the Raft groups know the server with this server_name.
std::string PeerIdOf(const std::string& server_name);

// Sets the advice and the command of a finding that a node cannot overcome by itself.
void RecommendSingleServer(const Commands& commands, Finding& finding);

}  // namespace atrest::analysis::jetstream
