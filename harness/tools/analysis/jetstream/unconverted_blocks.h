// Finds the blocks that a server leaves in plaintext, or under the previous key or cipher. If it
// accepts the index of a stream, it converts a closed block only when it loads that block.
// The findings are blocks-stay-plaintext, blocks-keep-cipher and blocks-keep-previous-key. Only the
// last can lose messages. Once the key change is done, it counts as an exposure, like the first.
// From 2.12 on, a start loads the blocks within the duplicate window. If the first block leaves it
// within 15 minutes, the answer for a key change is unknown. A later time is only named in the note
// conversion-deadline. A consumer or a source may make the server load further blocks.
// Threads: a case belongs to one.
#pragma once

#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {

// It needs the results of AddRecoveryFindings.
void AddUnconvertedBlockFindings(StreamCase& stream);

}  // namespace atrest::analysis::jetstream
