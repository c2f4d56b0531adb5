// Recognises backups and older copies among the inputs of a merge. No file says which input is the
// backup, or which node a store belongs to, so this goes by their number and their progress.
// Ownership: the copies are borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Whether COPIES, which are of one stream, are anything but one copy of each of its replicas.
bool MayIncludeOlderCopies(const std::vector<StreamCopy*>& copies, const NodeMetadata& nodes);

// Sets StreamCopy::is_gone_later and StreamCopy::consumers_gone_later in the copies of all inputs.
void MarkWhatLaterStoresLack(std::vector<StreamCopy>& copies);

// If the two have different messages under one sequence, returns the last sequence before it on
// which they agree, and otherwise UINT64_MAX. It reads both.
uint64_t EndOfCommonHistory(const StreamCopy& a, const StreamCopy& b);

}  // namespace atrest::rescue
