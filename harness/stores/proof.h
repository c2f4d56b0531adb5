// The reasons for which a copy may lack an intact message of its input without saving it. The mere
// absence of the message from another copy is not among them.
// Threads: constants.
#pragma once

#include <array>
#include <cstdint>

namespace atrest::stores {

enum class Proof : uint8_t {
  kTombstone,  // Or a record that the server has erased.
  kIndex,      // An index that was written while its block was whole marks the record as removed.
  kRaftEntry,
  kAcknowledgement,  // No consumer of a work queue or an interest stream needs the message.
  kLimit,            // Of count, size or age.
  kReplacement,      // By a rollup, or in NATS Streaming by a later record with its sequence.
  kPurge,            // The blocks show the marks of a purge.
  kDeletedStream,    // By the metadata of the cluster.
};

// The members of `removed_by` in JSON reports, in the same order.
inline constexpr std::array kProofNames = {"tombstone",       "index",         "raft_entry",
                                           "acknowledgement", "limit",         "replacement",
                                           "purge",           "deleted_stream"};

}  // namespace atrest::stores
