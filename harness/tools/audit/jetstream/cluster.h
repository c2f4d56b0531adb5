// Finds the JetStream cluster nodes among the files of an audit, the size of their cluster, and
// what each Raft group replicates.
// Errors: none. What cannot be read or decrypted is left out. Threads: one caller.
#pragma once

#include "harness/tools/audit/coverage.h"
#include "harness/tools/audit/input.h"

namespace atrest::audit::jetstream {

void NoteClusterNodes(const Directory& directory, const Files& files, const Keys& keys,
                      Coverage& coverage);

}  // namespace atrest::audit::jetstream
