// Reads the messages of a stream from a running server, and compares them with their source.
// Errors: kInvalid if the server does not hand out all its messages, so that the result is unknown;
// otherwise those of the connection and of the source.
// Ownership: all is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "harness/tools/restore/comparison.h"

namespace atrest::restore {

struct ServerMessages {
  MessageDifferences differences = {};
  bool has_conflict = false;  // The server has another message under a sequence of the source.
  std::vector<uint64_t> block_starts = {};  // As SnapshotReader has seen them.
};

// NOW_NS returns the time on the server. With STOPS_AT_CONFLICT, a conflict is the only result.
Result<ServerMessages> CompareWithServer(client::Connection& connection,
                                         const backup::StreamImage& image,
                                         const stores::Workers& workers,
                                         const std::function<int64_t()>& now_ns,
                                         bool stops_at_conflict);

}  // namespace atrest::restore
