// The Raft group "_meta_" of a cluster node. Its snapshot and log list the streams and consumers of
// the cluster. About 30 seconds after it starts, a node deletes every stream and consumer on its
// disk that is not in this list.
// Errors: none. Damage to the files is part of the result.
// Memory: the list. Threads: pure functions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/stores/jetstream/raft_log.h"

namespace atrest::stores::jetstream {

inline constexpr char kMetaGroupName[] = "_meta_";

// What the cluster has decided about a stream or a consumer.
struct Assignment {
  std::string configuration = {};    // JSON.
  std::string created = {};          // RFC 3339.
  std::string group = {};            // The name of its Raft group.
  std::set<std::string> peers = {};  // The IDs of the nodes that keep it.
  bool is_in_memory = false;

  friend bool operator==(const Assignment&, const Assignment&) = default;
};

struct StreamAssignment {
  Assignment stream = {};
  std::map<std::string, Assignment> consumers = {};

  friend bool operator==(const StreamAssignment&, const StreamAssignment&) = default;
};

// By "ACCOUNT/STREAM".
using Assignments = std::map<std::string, StreamAssignment>;

struct MetaGroup {
  RaftLogState log = {};
  Assignments assignments = {};     // The state after the snapshot and the entries before any gap.
  std::optional<Peers> peers = {};  // The last membership that the snapshot or the log records.
  // The streams ("ACCOUNT/STREAM") and consumers ("ACCOUNT/STREAM/CONSUMER") that an entry of the
  // log deletes. A node that was killed may still have their files.
  std::set<std::string> deleted = {};
  // The streams that an entry of the log creates, and those that an entry updates afterwards.
  std::set<std::string> created = {};
  std::set<std::string> updated = {};
  std::map<std::string, std::string> first_configurations = {};  // From before any such update.
  // Those whose update cannot be undone, because it seals them or denies deletes or purges.
  std::set<std::string> locked = {};
  std::set<std::string> spread = {};  // Those that an update places on a further node.

  // Whether `assignments` has every change that this node had stored.
  bool is_complete() const { return log.loss.empty() && log.unknown.empty(); }
};

MetaGroup ReadMetaGroup(const RaftFolder& group);

// Applies one normal entry of the log. Returns false if the entry cannot be decoded.
bool ApplyMetaOperation(ByteView operation, MetaGroup& meta);

}  // namespace atrest::stores::jetstream
