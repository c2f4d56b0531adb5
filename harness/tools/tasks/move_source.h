// The input of `atrest move`: a NATS Streaming store of any format, and a node's Raft log.
// Errors: a Status that a user can act on. Threads: one caller.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/move/move.h"
#include "harness/tools/source/source.h"

namespace atrest::tasks {

// Also sets the location and the server's limits in OPTIONS.
Result<source::Source> OpenMoveSource(const source::Request& request,
                                      moving::SourceOptions& options);

// The losses in CHANNELS, or in all channels if none is named, that a move does not notice itself.
Result<analysis::Findings> UnnoticedLosses(const source::Source& store,
                                           const source::Request& request,
                                           const std::vector<std::string>& channels);

}  // namespace atrest::tasks
