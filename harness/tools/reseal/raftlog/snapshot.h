// Copies a Raft snapshot without the fields and bytes that no server writes, since those could hold
// plaintext. A snapshot that a server ignores is not copied.
// Errors: a Status of the disk. Threads: one.
#pragma once

#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

// META is a file called meta.json.
Status CopySnapshot(Work& work, const stores::TreeEntry& meta);

}  // namespace atrest::reseal
