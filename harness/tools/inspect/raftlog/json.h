// An inspection of a Raft directory as the JSON object that docs/reference/json.md describes.
// Threads: one.
#pragma once

#include <ostream>

#include "harness/stores/raftlog/inspect.h"

namespace atrest::inspect {

// With a newline at the end. Plaintext is in it if the inspection kept it.
void PrintRaftJson(RaftReader& log, std::ostream& out);

}  // namespace atrest::inspect
