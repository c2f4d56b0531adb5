// The raft.log of a node of NATS Streaming, written anew: without its free pages, in which old
// entries linger. The reference's database writes it, and harness/stores reads it back.
// Memory: one transaction. Errors and threads: as reseal.h.
#pragma once

#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

Status ResealRaftLog(Work& work, const stores::TreeEntry& file);

}  // namespace atrest::reseal
