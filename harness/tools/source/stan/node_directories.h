// Finds the stores and Raft directories of NATS Streaming cluster nodes among the paths of a
// command line. A path may be either of them, or a directory above one or several.
// Errors: none; a path that cannot be read is left to the caller. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "reference/env/env.h"

namespace atrest::source {

struct NodeDirectories {
  std::vector<std::string> stores = {};
  std::vector<std::string> raft_logs = {};  // Each is where a raft.log is or was.
  std::vector<std::string> others = {};     // The paths that are neither.
  // Whether the paths name more than stores: a Raft directory, or a parent of a node's store.
  bool is_of_cluster = false;

  // The Raft directories with that of stores[STORE] first. It is empty if that one is not known.
  std::vector<std::string> RaftLogsFor(size_t store) const;
};

// RAFT_LOGS are the values of --raft-log, which need not exist.
NodeDirectories FindNodeDirectories(env::FileSystem& files, const std::vector<std::string>& paths,
                                    const std::vector<std::string>& raft_logs);

}  // namespace atrest::source
