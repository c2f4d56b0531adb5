// Writes the Raft directory of a NATS Streaming node whose store has all messages: a snapshot with
// the members, channels and durable subscriptions, and a log that follows it (cluster.md 1 and 2).
// Nodes with such directories start together and elect a leader. The directory is read back and
// compared before it is called done.
// Errors: a Status of the disk; kCorrupt if the directory reads back differently.
// Ownership: all is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/raftlog/node_snapshot.h"
#include "harness/stores/sealing.h"
#include "harness/tools/common/out_folder.h"

namespace atrest::rescue {

struct NewCluster {
  std::string id = {};
  std::vector<std::string> members = {};
  // Of the snapshot. The index is also the ID of every channel.
  uint64_t term = 0;
  uint64_t index = 0;
  int64_t now_ns = 0;
  std::vector<stores::SnapshotChannel> channels = {};
};

// FOLDER, a path within OUT, becomes the node's -cluster_log_path.
Status WriteRaftDirectory(env::FileSystem& files, OutFolder& out, const std::string& folder,
                          const NewCluster& cluster, const std::optional<stores::Secret>& key);

}  // namespace atrest::rescue
