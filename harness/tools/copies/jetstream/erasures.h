// Tells which removed records of a copy a client may have erased. In a plaintext store, an erasure
// overwrites the record. In an encrypted one it leaves the record and a tombstone, as any deletion
// does, so a record counts as not erased only if no deletion of a single message can explain its
// removal, or if its tombstone is one of a series that is exactly what a purge writes. Erasing the
// oldest messages of a subject in order, with no publish in between, leaves the same series.
// Memory: 32 bytes for each removed record, and the subjects.
// Ownership: the copy is borrowed. Threads: one.
#pragma once

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// It reads COPY, and must be called before a merge changes what that holds.
stores::jetstream::Sequences PossiblyErasedIn(const StreamCopy& copy);

}  // namespace atrest::rescue
