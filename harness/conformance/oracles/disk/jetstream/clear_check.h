// The check "clear" for JetStream: what of the files beside the messages is in clear although the
// stream or Raft group is encrypted, by what the files are: configurations, indexes, side files and
// snapshots, with the names of streams, consumers and subjects. peers.idx and tav.idx name nodes
// alone, and are clear by design.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/stream_files.h"

namespace atrest::disktruth {

// FILE has names in clear.
void SayNames(const std::string& file, const std::string& seen, Findings& findings);

// MUST_SEAL: the folder was made by a server that encrypts.
void CheckClearFiles(const stores::jetstream::StreamFolder& folder,
                     const stores::jetstream::StreamFiles& files, bool must_seal,
                     Findings& findings);
void CheckClearSnapshots(const stores::jetstream::StreamFolder& folder,
                         const stores::jetstream::RaftGroup& group, Findings& findings);

}  // namespace atrest::disktruth
