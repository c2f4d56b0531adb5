// The nodes of a NATS Streaming cluster in a rehearsal. Each has its own key and its own files, and
// only the leader serves clients: so each is made to lead in turn.
// Errors: kInvalid where the given folders are not those of nodes; kIo where a node cannot be made
// to lead. Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/rehearse/login.h"
#include "harness/tools/rehearse/node_group.h"
#include "harness/tools/rehearse/plan.h"

namespace atrest::rehearse {

// The folder in a copy that has the files of a Raft log, until a node is started on it.
inline constexpr char kCopiedLog[] = "copied.log";

struct StanCluster {
  std::string id;
  std::vector<std::string> nodes;  // their ids, beside the stores

  // What makes a server node number NODE, with its Raft log in the copy LOG.
  Result<std::vector<std::string>> ArgumentsOf(size_t node, const std::string& log,
                                               uint16_t nats_port) const;
  Status Elect(NodeGroup& running, size_t node, uint16_t nats_port, const Login& login,
               int patience) const;
};

// NODES: what each store calls its server, "" for one that stands alone. LOGS: how many Raft logs
// were given.
Status CheckStanNodes(const std::vector<std::string>& nodes, size_t logs);

}  // namespace atrest::rehearse
