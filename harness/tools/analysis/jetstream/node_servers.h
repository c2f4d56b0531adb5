// The servers that open a store, which may hold the directories of several nodes. Each node has its
// own key, and may have its own configuration.
// Ownership: the keys and the request are borrowed. Threads: the const functions may run at once.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/tools/analysis/jetstream/key_use.h"

namespace atrest::analysis::jetstream {

// The store_dir of FOLDER's server within the store, without a final slash; empty for the top.
std::string NodeNameOf(const stores::jetstream::StreamFolder& folder);

struct NodeServer {
  Request request = {};  // It has this node's commands, and its configuration if that is complete.
  const ServerConfig* given_config = nullptr;  // It may be incomplete.
  bool has_own_config = false;                 // No other node has it.
  KeyUse use = {};
  AssumedServer server = {};
  const stores::NamedKey* key = nullptr;  // That of `server`, if it is known.
};

class NodeServers {
 public:
  // USES are by NodeNameOf, and refer to KEYS. CLUSTER_NODES of them have Raft groups.
  NodeServers(const Request& request, const stores::NamedKeys& keys,
              const std::map<std::string, KeyUse>& uses, size_t cluster_nodes, Findings& findings);
  NodeServers(const NodeServers&) = delete;
  NodeServers& operator=(const NodeServers&) = delete;

  const NodeServer& Of(const stores::jetstream::StreamFolder& folder) const {
    return nodes_.at(NodeNameOf(folder));
  }
  // By NodeNameOf. Even an empty store has a server.
  const std::map<std::string, NodeServer>& all() const { return nodes_; }

 private:
  std::map<std::string, NodeServer> nodes_;
};

}  // namespace atrest::analysis::jetstream
