// Takes the messages that a selection leaves out away from the copies of one stream. Afterwards
// the copies look as if the stream had deleted them: a CopyCursor skips them, no consumer waits for
// their acknowledgement, and the files may not be copied as they are.
// Errors: kIo if a store has changed since it was examined. Threads: those of the stores' workers.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/common/message_selection.h"
#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Call this after Conserve, and only if SELECTION applies to the stream. It reads the messages
// once. Returns how many it has taken away.
Result<uint64_t> ApplySelection(const selection::MessageSelection& selection,
                                const std::vector<StreamCopy*>& copies);

}  // namespace atrest::rescue
