// The part of `atrest inspect` for the Raft directories of NATS Streaming, without their stores.
// Errors: an Ending. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/tasks/inspect.h"

namespace atrest::tasks {

// For the messages of a store, and for the entries of a Raft log.
analysis::Finding ReusedNonceFinding();

// Lists the log in one of DIRECTORIES, or compares those in several.
Ending InspectRaftLogs(const std::vector<std::string>& directories, const Inspection& inspection,
                       const Console& console);

}  // namespace atrest::tasks
