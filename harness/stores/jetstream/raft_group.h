// What a node of a cluster keeps of one Raft group besides its log: peers, term and vote, what is
// committed, snapshots; and the entries of the log itself, whose records a block holds.
// Errors: nullopt for what is none of them. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/consumer_state.h"
#include "harness/stores/jetstream/sequence_set.h"
#include "harness/stores/jetstream/stream_folders.h"

namespace atrest::stores::jetstream {

struct AppendEntry {
  std::string leader;
  uint64_t term = 0;
  uint64_t commit = 0;
  uint64_t previous_term = 0;
  uint64_t previous_index = 0;
  std::vector<uint8_t> types;  // of its entries
  std::vector<ByteView> data;  // of the same entries; views into the payload
};
std::optional<AppendEntry> ReadAppendEntry(ByteView payload);

struct Peers {
  uint64_t cluster_size = 0;
  std::vector<std::string> ids;
};
std::optional<Peers> ReadPeers(ByteView file);

// What a replicated stream was when the snapshot was taken.
struct StreamSnapshot {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t failed = 0;
  SequenceSet deleted;
  std::vector<std::pair<uint64_t, uint64_t>> deleted_runs;  // first and count
};
std::optional<StreamSnapshot> ReadStreamSnapshot(ByteView data);

// One of the last three is set, as far as the contents are known.
struct Snapshot {
  std::string name;
  uint64_t term = 0;
  uint64_t index = 0;
  Peers peers;
  Bytes data;
  bool is_right = false;  // its checksum is
  std::string json;       // the streams and consumers of the cluster; a stream's state before 2.10
  std::optional<StreamSnapshot> stream;
  std::optional<ConsumerState> consumer;
};
std::optional<Snapshot> ReadSnapshot(const std::string& group, ByteView file);

struct RaftGroup {
  std::optional<Peers> peers;
  uint64_t term = 0;
  std::string vote;
  std::optional<uint64_t> commit;  // since 2.15
  std::vector<Snapshot> snapshots;
  std::vector<Unread> damage;
};
RaftGroup ReadRaftGroup(Tree& tree, const StreamFolder& folder);

}  // namespace atrest::stores::jetstream
