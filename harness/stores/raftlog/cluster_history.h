// The newest state of a NATS Streaming cluster that its nodes' Raft directories still show, taken
// together. Any of them may be lost, damaged or behind. The state is that of the newest valid
// snapshot, followed by the entries of the most advanced log. What that log lacks is taken from the
// others, and from the free pages of damaged logs (cluster.md 1 and 2).
// Memory: the subscriptions, and about 100 bytes for each page of the logs.
// Errors: a file that cannot be read is a Status; damage and missing keys are data.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/raftlog/node_log.h"
#include "harness/stores/workers.h"

namespace atrest::stores {

struct ChannelHistory {
  uint64_t id = 0;
  uint64_t first = 0;  // The limits had discarded earlier messages at the time of the snapshot.
  uint64_t last = 0;
  uint64_t snapshot_last = 0;
};

struct ClusterHistory {
  std::vector<NodeState> nodes;      // What each directory shows by itself.
  std::string cluster_id;            // Empty if no configuration is left.
  std::vector<std::string> members;  // Their node IDs.
  uint64_t last_term = 0;
  uint64_t last_index = 0;
  int64_t snapshot_ms = 0;       // When the snapshot was taken.
  uint64_t missing_entries = 0;  // Those after the snapshot that no log has in a readable form.
  std::map<std::string, ChannelHistory> channels;
  std::map<std::string, int64_t> deleted_ns;  // When a channel of this name was last deleted.
  std::map<std::string, std::vector<Subscription>> durables;  // By channel.
};

// Receives the messages of the history, oldest first.
class HistoryVisitor {
 public:
  struct Origin {
    std::optional<size_t> key = {};  // The position of the key that decrypted the entry.
    Cipher cipher = Cipher::kAes;
    // False for a plaintext entry of a damaged log, because entries have no checksum.
    bool is_trusted = true;
  };

  virtual ~HistoryVisitor() = default;
  virtual Status See(const Message& message, const Origin& origin) = 0;
  // The messages of CHANNEL that were passed so far have been deleted with it.
  virtual Status Forget(const std::string& channel) = 0;
};

// Each of DIRECTORIES is where a raft.log is or was.
Result<ClusterHistory> ReadClusterHistory(env::FileSystem& files,
                                          const std::vector<std::string>& directories,
                                          const std::vector<Secret>& keys, const Workers& workers,
                                          HistoryVisitor& visitor);

}  // namespace atrest::stores
