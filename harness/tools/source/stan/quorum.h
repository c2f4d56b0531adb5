// Whether the given Raft logs can show that a NATS Streaming node has all acknowledged messages.
// Errors: none. A log that cannot be read does not count. Threads: one.
#pragma once

#include <optional>
#include <string>

#include "harness/tools/source/source.h"

namespace atrest::source {

// Returns a sentence unless `store` comes with the logs of a majority of its cluster, or `node`,
// which is the store's node ID, is empty.
std::optional<std::string> DoubtAboutNode(const Source& store, const std::string& node);

}  // namespace atrest::source
