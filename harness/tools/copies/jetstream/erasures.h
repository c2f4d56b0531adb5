// Tells which removed records of a copy a client may have erased. In an encrypted store, an erasure
// leaves the record and a tombstone, as any deletion does, and a backup or a decrypted copy keeps
// both. So a record counts as not erased only if a limit or a rollup explains its removal, or if
// its tombstone is one of a series that is exactly what a purge writes. The erasure of a subject's
// oldest message can continue such a series, and release 2.9 does not record the order of removals.
// Memory: 32 bytes for each removed record, and the subjects.
// Ownership: the copy is borrowed. Threads: one.
#pragma once

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// It reads COPY, and must be called before a merge changes what that holds.
stores::jetstream::Sequences PossiblyErasedIn(const StreamCopy& copy);

}  // namespace atrest::rescue
