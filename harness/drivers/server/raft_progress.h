// How far a node's Raft log has come, by its files, which may be written meanwhile. Nothing in them
// is opened: the indexes of entries are never sealed.
// Errors: what is not there or cannot be read counts as nothing written.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "reference/env/env.h"

namespace atrest::driver {

// Indexes; 0 for none.
struct RaftProgress {
  uint64_t first = 0;     // that is in the log
  uint64_t last = 0;      // in the log, or where that is empty in the newest snapshot
  uint64_t snapshot = 0;  // up to which the newest snapshot goes

  bool operator==(const RaftProgress&) const = default;
};

// DIRECTORY: raft/CLUSTER-ID of the node.
RaftProgress ReadRaftProgress(env::FileSystem& files, const std::string& directory);

}  // namespace atrest::driver
