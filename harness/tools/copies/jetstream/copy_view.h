// Presents a copy of a stream to the rule of conservation (analysis/jetstream/conservation.h).
// Ownership: the view borrows the copy. Threads: one.
#pragma once

#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

analysis::jetstream::CopyView ViewOf(const StreamCopy& copy);

}  // namespace atrest::rescue
