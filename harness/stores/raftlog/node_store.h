// A node of a NATS Streaming cluster as a Store. Its messages are in an ordinary store, but its
// durable subscriptions are only in its Raft log.
// Memory: ListConsumers holds the whole log.
// Errors: ListConsumers fails as node_durables.h describes. Threads: as harness/stores/store.h.
#pragma once

#include <memory>
#include <string>

#include "harness/stores/format.h"

namespace atrest::stores {

// Returns a store with the messages of MESSAGES and the consumers of the raft.log in DIRECTORY.
std::unique_ptr<Store> WithRaftLog(std::unique_ptr<Store> messages, const std::string& directory,
                                   const OpenOptions& options);

}  // namespace atrest::stores
