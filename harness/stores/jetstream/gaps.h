// Finds the sequences that a stream without a current index lacks, and for whose removal its files
// hold no evidence. Threads: a pure function.
#pragma once

#include <vector>

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

// SCAN must have been compared with the indexes.
std::vector<SequenceRange> UnexplainedGaps(const StreamFiles& files, const StreamScan& scan);

}  // namespace atrest::stores::jetstream
