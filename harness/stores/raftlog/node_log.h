// What a node of a NATS Streaming cluster makes of its Raft directory when it starts: the newest
// valid snapshot and the entries after it (cluster.md 2 and 3). The node may be running.
// Memory: the subscriptions, and four bytes for each page of the log that publishes to a channel.
// Errors: a raft.log that cannot be read is a Status; damage and missing keys are data.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/raftlog/node_subscriptions.h"
#include "harness/stores/raftlog/raft_records.h"

namespace atrest::stores {

struct LoggedChannel {
  uint64_t id = 0;
  uint64_t last = 0;  // The highest sequence in the snapshot or the log.
  // The messages that the snapshot expects in the store. It holds no message itself.
  uint64_t snapshot_first = 0;
  uint64_t snapshot_last = 0;
  uint64_t first_in_log = 0;         // The lowest sequence that an entry holds, or 0.
  std::vector<uint32_t> parts = {};  // The parts of the log with such entries, ascending.
  uint64_t first_index = 0;  // Of the first such entry. Earlier ones are of a deleted channel.
};

struct NodeState {
  bool is_empty = true;                // The directory has no term, entry or snapshot.
  bool has_only_snapshot = false;      // Its raft.log is missing or empty, but the node starts.
  bool has_binary_time = false;        // An entry has TimeForm::kGoBinary.
  bool starts_on_binary_time = false;  // The node reads such an entry when it starts.
  uint64_t last_term = 0;
  uint64_t last_index = 0;
  size_t members = 0;                          // Of the cluster.
  std::vector<std::string> damage;             // Each of these keeps the node from starting.
  std::vector<std::string> damaged_snapshots;  // A node tries an older one instead.
  // Counts of the entries that a node reads when it starts.
  uint64_t encrypted = 0;
  uint64_t locked = 0;   // No key decrypts them.
  uint64_t invalid = 0;  // They hold no operation, and a node skips them silently.
  std::map<std::string, LoggedChannel> channels;
  std::map<std::string, uint64_t> stored_ids;   // The IDs of the channels in the node's store.
  std::map<std::string, uint64_t> deleted_ids;  // Of the channels that entries delete.
  std::map<std::string, std::vector<Subscription>> durables;  // By channel.

  // Whether the channels and subscriptions above are all that the node had.
  bool is_complete() const { return !is_empty && damage.empty() && locked == 0 && invalid == 0; }
  // Whether replaying the log deletes what the store holds of CHANNEL.
  bool IsDeletedInStore(const std::string& channel) const;
};

struct NewestSnapshot {
  SnapshotMetaLine meta = {};
  std::optional<SnapshotState> state = {};  // Empty if no snapshot is valid.
  bool has_listed = false;                  // Some snapshot has readable metadata.
  std::vector<std::string> damaged = {};    // Their names.
};
NewestSnapshot ReadNewestSnapshot(env::FileSystem& files, const std::string& directory);

// An ID of 0 comes from an old server, and matches any other.
inline bool IsSameChannel(uint64_t a, uint64_t b) { return a == 0 || b == 0 || a == b; }

// Passes each message of a decrypted OPERATION to VISIT, with its encoding.
void ForEachPublished(ByteView operation,
                      const std::function<void(const Message&, ByteView)>& visit);

// DIRECTORY need not exist, or have a raft.log.
Result<NodeState> ReadNodeState(env::FileSystem& files, const std::string& directory,
                                const std::vector<Secret>& keys);

class NodeLog {
 public:
  struct LoggedMessage {
    const Message& message;
    uint64_t record_bytes;      // As a store would hold it, with the overhead of encryption.
    std::optional<size_t> key;  // The position of the key that decrypted it.
  };

  // DIRECTORY contains raft.log.
  static Result<NodeLog> Read(env::FileSystem& files, const std::string& directory,
                              const std::vector<Secret>& keys);

  const NodeState& state() const { return state_; }

  // Passes the messages that one of LoggedChannel::parts publishes to CHANNEL, oldest first.
  void ForEachMessage(const std::string& channel, uint32_t part,
                      const std::function<void(const LoggedMessage&)>& visit);

 private:
  friend Result<NodeState> ReadNodeState(env::FileSystem& files, const std::string& directory,
                                         const std::vector<Secret>& keys);

  NodeLog() = default;

  Status ReadOnce(env::FileSystem& files, const std::string& directory);
  void LoadSnapshot(env::FileSystem& files, const std::string& directory,
                    SubscriptionReplay& replay);
  void ReadTables();
  void ReadEntries(SubscriptionReplay& replay);
  void ReadCommand(const RaftEntry& entry, uint32_t part, bool is_last, SubscriptionReplay& replay);
  void Track(ByteView operation, uint32_t part, uint64_t index);
  // The result is valid until the next call.
  std::optional<ByteView> Decrypt(ByteView data, std::optional<size_t>& key);

  std::unique_ptr<RaftLogFile> file_;
  std::vector<Opener> openers_;
  Bytes plaintext_;
  uint64_t snapshot_index_ = 0;
  NodeState state_;
};

}  // namespace atrest::stores
