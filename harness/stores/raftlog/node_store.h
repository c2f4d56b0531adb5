// A node of a NATS Streaming cluster as a Store. Its durable subscriptions are only in its Raft
// log. Its messages are in an ordinary store, followed by those that only the log holds, which the
// node would replay at its next start. Messages that the log or a snapshot counts, but that neither
// the store nor the log holds, are reported as Unread.
// Errors: ListConsumers returns kCorrupt if the log is damaged, and kInvalid if a key is missing.
// The other functions then read the ordinary store alone. Threads: as harness/stores/store.h.
#pragma once

#include <memory>
#include <string>

#include "harness/stores/format.h"

namespace atrest::stores {

// DIRECTORY contains raft.log, which is read at once.
std::unique_ptr<Store> WithRaftLog(std::unique_ptr<Store> messages, const std::string& directory,
                                   const OpenOptions& options);

}  // namespace atrest::stores
