// Finds the blocks that a server leaves in plaintext, or under the previous key or cipher. If it
// accepts the index of a stream, it converts a closed block only when it loads that block.
// Threads: a case belongs to one.
#pragma once

#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {

// It needs the results of AddRecoveryFindings.
void AddUnconvertedBlockFindings(StreamCase& stream);

}  // namespace atrest::analysis::jetstream
