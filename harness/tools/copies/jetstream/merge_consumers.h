// The part of a merge (merge.h) that concerns the consumers. It removes those that were deleted,
// and gives all remaining readable copies of a consumer the position that counts.
// That is the position of the node whose Raft log is furthest, or else the furthest one. A position
// that skips messages without a delivery is not used if another copy contradicts it, and it
// acknowledges nothing in a lost block.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <string>

#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// The copies of STREAM ("ACCOUNT/STREAM") must have their Raft logs applied, and the most current
// node first. NEWEST may be null.
void MergeConsumers(const std::string& stream, const stores::jetstream::MetaGroup* newest,
                    MergedStream& merged);

}  // namespace atrest::rescue
