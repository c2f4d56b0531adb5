// The report of `atrest move`. Ownership: the summary is borrowed. Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "harness/base/conclusion.h"
#include "harness/tools/analysis/finding.h"
#include "harness/tools/move/move.h"

namespace atrest::tasks {

struct MoveReport {
  const moving::MoveSummary& summary;
  bool is_finished = false;          // Otherwise an error follows the report.
  analysis::Findings losses;         // What the source itself lacks, and whether it is in use.
  std::string node;                  // Empty unless the store is that of a cluster node.
  size_t raft_logs = 0;              // Including the node's own.
  std::optional<std::string> doubt;  // Why the node may be behind its cluster.

  Conclusion conclusion() const;
};

std::string MoveReportText(const MoveReport& result);

}  // namespace atrest::tasks
