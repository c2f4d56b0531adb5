// The part of a merge (merge.h) that concerns the messages: which Raft logs count.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <vector>

#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// Whether both copies are replicas in one Raft group.
bool AreOfOneGroup(const StreamCopy& a, const StreamCopy& b);
// Whether COPY has applied a complete log that no other replica among COPIES is ahead of.
bool IsCurrentReplica(const StreamCopy& copy, const std::vector<StreamCopy*>& copies);
// Whether both copies are replicas in one Raft group, and the log of A is behind that of B.
bool IsLogBehind(const StreamCopy& a, const StreamCopy& b);

// Applies the Raft logs that a cluster would go on with. COPIES have the most current node first.
void ApplyRaftLogs(const std::vector<StreamCopy*>& copies, MergeRemarks& remarks);

// Gives the replicas among COPIES the removed messages that only one of their Raft logs still has.
// REQUIRES: their logs have been applied.
void AddLogHistory(const std::vector<StreamCopy*>& copies);

}  // namespace atrest::rescue
