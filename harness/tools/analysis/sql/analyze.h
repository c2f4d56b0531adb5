// The analysis of a NATS Streaming SQL store: what its rows hold, and what the real server serves,
// refuses or deletes when it is started on them (sql.md 4, 8 and 14).
// Errors: those of the rows. Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/stores/sql/rows.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/common/dry_run/sql/planned_server.h"
#include "reference/env/env.h"

namespace atrest::analysis::sql {

struct Request {
  Question question = {};
  stores::NamedKeys keys = {};
  // Without its options, the server is taken to have the store's cluster ID and limits, and the
  // given key that decrypts the most messages.
  std::optional<forecast::SqlServer> server = {};
  forecast::LimitsByChannel limits = {};  // If set, they replace the stored ones.
  // For a cluster node: its own Raft directory, followed by those of other nodes. By default it is
  // the one that the server's options name.
  std::vector<std::string> raft_logs = {};
  bool has_same_limits = false;  // Messages beyond the server's limits are no loss.
  // If false, no message is decrypted, and keys and limits give no findings. That is for a verb
  // which reads the messages itself or starts a real server.
  bool predicts_delivery = true;
  stores::Workers workers = {};
};

// FILES holds the Raft directories.
Result<Analysis> Analyze(stores::sql::Rows& rows, env::FileSystem& files, const Request& request);

}  // namespace atrest::analysis::sql
