// `atrest rehearse`: starts a real server on a copy of a store, and reports what it serves.
// Errors: an Ending. Threads: one caller.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/source/request.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

struct RehearseTask {
  source::Request source = {};            // It has one path, and one Raft directory, for each node.
  std::string server = {};                // The program.
  std::vector<std::string> configs = {};  // One for all nodes, or one for each.
  std::vector<std::string> nodes = {};    // The server_name of each JetStream node.
  bool json = false;
};

Ending Rehearse(const RehearseTask& task, const Console& console);

}  // namespace atrest::tasks
