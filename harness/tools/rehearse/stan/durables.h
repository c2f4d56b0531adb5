// The durable subscriptions of a NATS Streaming cluster, by name: those that its Raft logs have,
// and those that a running node has. Not how far they are: a new leader sends on by itself.
// Errors: those of harness/stores/raftlog/node_store.h; kIo where a node does not answer.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/rehearse/store_contents.h"

namespace atrest::rehearse {

// DIRECTORY: the store of any node. COPIES: of the Raft logs of all nodes. The one that has come
// furthest counts.
Status AddLoggedDurables(const std::string& directory, const std::vector<std::string>& copies,
                         const stores::NamedKeys& keys, Contents& stored);

// PORT: of the node's monitoring.
Status AddMonitoredDurables(uint16_t port, int patience, Contents& seen);

}  // namespace atrest::rehearse
