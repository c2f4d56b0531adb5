// The Raft group "_meta_" of a cluster node. Its snapshot and log list the streams and consumers of
// the cluster. About 30 seconds after it starts, a node deletes every stream and consumer on its
// disk that is not in this list.
// Errors: a Status of the tree. Damage to the files is part of the result.
// Memory: the snapshot and the log entries after it. Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/stream_files.h"

namespace atrest::stores::jetstream {

inline constexpr char kMetaGroupName[] = "_meta_";

// The names of the consumers of each stream, by "ACCOUNT/STREAM".
using Assignments = std::map<std::string, std::set<std::string>>;

struct MetaLogEntry {
  uint64_t index = 0;
  int64_t timestamp_ns = 0;
  Bytes payload;
};

struct MetaGroup {
  std::string snapshot;  // the newest intact one, as a path within the group; "" if there is none
  uint64_t last_index = 0;        // of the last entry in `log`, or else of the snapshot
  uint64_t last_term = 0;         // of the same
  std::vector<MetaLogEntry> log;  // the intact entries that follow the snapshot without a gap
  Assignments assignments;        // the state after the snapshot and these entries
  std::optional<Peers> peers;     // the last membership that the snapshot or the log records
  // Whether a server finds the same entries if the log files are copied unchanged.
  bool is_log_intact = true;
  // Why `assignments` may lack changes that this node had stored; "" if it lacks none.
  std::string loss;
};

// FILES is what ReadStreamFiles returned for FOLDER.
Result<MetaGroup> ReadMetaGroup(const StoreToRead& store, const StreamFolder& folder,
                                const StreamFiles& files);

// Applies one normal entry of the log. Returns false if the entry cannot be decoded.
bool ApplyMetaOperation(ByteView operation, Assignments& assignments);

// The index in the path "snapshots/snap.TERM.INDEX"; nullopt for any other path.
std::optional<uint64_t> SnapshotIndexOf(const std::string& path);

}  // namespace atrest::stores::jetstream
