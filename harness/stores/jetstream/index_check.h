// Compares the blocks of a stream with its indexes. An index is written only now and then, so what
// it lists and the blocks lack is missing only if a server cannot have removed it since.
// Threads: pure functions.
#pragma once

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

// Completes SCAN, whose blocks and tombstones are set.
void CompareWithIndexes(const StreamFolder& folder, const StreamFiles& files, StreamScan& scan);

}  // namespace atrest::stores::jetstream
