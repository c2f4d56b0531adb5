// The findings about a node of a NATS Streaming cluster: whether its Raft directory lets it start
// (cluster.md 3), whether that directory and its store fit together, and whether other nodes have
// more messages.
// Errors: a Raft log that exists but cannot be read is a Status. Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/stores/keys/store_summary.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis {

inline constexpr char kStanServer[] = "nats-streaming-server";

struct NodeRequest {
  // The node's own Raft directory, followed by those of other nodes. Each contains raft.log, or is
  // the server's -cluster_log_path.
  std::vector<std::string> raft_logs = {};
  bool is_clustered = false;  // The server runs as a cluster node.
  bool needs_log = true;      // A node's store without its Raft directory makes the answer unknown.
  bool proceeds_on_restore_failure = false;
  // If false, only the files matter, and the node's own log is read with all keys.
  bool predicts_server = true;
  std::optional<stores::Secret> server_key = {};  // Empty if the server does not encrypt.
  std::vector<stores::Secret> all_keys = {};
  std::optional<Releases> releases = {};  // Of the server. By default, it is the last one.
};

// RESULT has the channels of SUMMARY as its streams, or none. Messages and durable subscriptions
// that only the log holds are added to them.
Status AddStanNodeFindings(env::FileSystem& files, const NodeRequest& request,
                           const diagnosis::StoreSummary& summary, const Commands& commands,
                           Analysis& result);

bool PreventsFirstStart(const Findings& findings);

// The findings about Raft directories without their stores. Each is compared with the newest.
Result<Findings> RaftDirectoryFindings(env::FileSystem& files,
                                       const std::vector<std::string>& directories,
                                       const std::vector<stores::Secret>& keys,
                                       const std::optional<Releases>& releases = {});

}  // namespace atrest::analysis
