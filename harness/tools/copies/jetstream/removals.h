// Finds the removals of a stream that can be undone, because records of their messages are left in
// a block, an older copy or a Raft log. A Raft log names each purge and deletion. Otherwise the
// order of the tombstones tells them apart, which release 2.9 does not record.
// Memory: see removal_traces.h. Ownership: the copies are borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/common/removal.h"
#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

struct Removals {
  std::vector<Removal> all = {};  // The earliest first, as far as the files show that.
  // The messages before the first record, unless a limit or acknowledgements explain their loss.
  uint64_t vanished = 0;
};

// The first of COPIES is the latest. REGULAR has what the comparison with older copies has proved.
// SINCE is the last sequence of the older copy, or 0. It reads the copies, and must be called
// before a merge changes what they hold.
Removals FindRemovals(const std::vector<const StreamCopy*>& copies,
                      const analysis::jetstream::Proofs& regular = {}, uint64_t since = 0);

}  // namespace atrest::rescue
