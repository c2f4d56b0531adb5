// Presents a copy of a stream to the rule of conservation (analysis/jetstream/conservation.h).
// Ownership: the witness borrows the copy. Threads: one.
#pragma once

#include "harness/tools/analysis/jetstream/witness.h"
#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

analysis::jetstream::Witness WitnessOf(const StreamCopy& copy);

}  // namespace atrest::rescue
