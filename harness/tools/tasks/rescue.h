// `atrest rescue`: recovers what one or several damaged stores hold into a new store.
// Errors: an Ending. Threads: one caller.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/common/message_selection.h"
#include "harness/tools/source/request.h"
#include "harness/tools/tasks/new_store.h"

namespace atrest::tasks {

struct RescueTask {
  source::Request source = {};
  NewStore output = {};
  std::string lost_and_found = {};
  selection::MessageSelection selection = {};
  bool for_single_server = false;
  // For JetStream.
  std::vector<std::string> configurations = {};  // The files of --stream-config.
  std::vector<std::string> rewinds = {};
  // For a NATS Streaming cluster.
  std::vector<std::string> nodes = {};
  std::string cluster_id = {};
};

Ending Rescue(const RescueTask& task, const Console& console);

}  // namespace atrest::tasks
