// What the files of a JetStream store hold besides messages, as JSON (docs/reference/json.md).
// Errors: those of the tree. Memory: the metadata of one stream or Raft group. Threads: one.
#pragma once

#include <iosfwd>
#include <vector>

#include "harness/stores/format.h"

namespace atrest::stores::jetstream {

// Writes the members "streams", "raft_groups" and "written_by" of a JSON object, and returns the
// damage to the files that hold no messages of streams.
Result<std::vector<Unread>> PrintSurvey(const StoreToRead& store, std::ostream& out);

}  // namespace atrest::stores::jetstream
