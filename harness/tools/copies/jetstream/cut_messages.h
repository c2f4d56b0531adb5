// Tells messages that a server may have cut off from those that a client or a limit has removed.
// A server that meets damage truncates or empties the block, and then writes an index without those
// messages. An index therefore proves no removal in a gap that reaches the end of a block.
// Memory: the subjects of the messages in such gaps. Threads: pure functions.
#pragma once

#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Returns the gaps of SCAN that a cut can have left. REMOVED is StreamContents::removed.
std::vector<StreamContents::OpenGap> OpenGapsOf(const stores::jetstream::StreamScan& scan,
                                                const stores::jetstream::Sequences& removed);

// Returns the messages of HOLDER in the open gaps of OTHER whose absence no tombstone, limit or
// acknowledgement explains. If there are candidates, it reads both copies.
stores::jetstream::Doubts UnexplainedAbsences(const StreamCopy& holder, const StreamCopy& other);

}  // namespace atrest::rescue
