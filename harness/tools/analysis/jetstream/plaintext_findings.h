// Finds the messages that lie in plaintext in a store that has key files: in the blocks of streams
// and Raft groups, and in blocks that a server has left behind. Nothing is lost by that, so the
// findings leave the store safe. No key is needed.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/stores/jetstream/stream_files.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/node_servers.h"

namespace atrest::analysis::jetstream {

// The numbers of the blocks of FOLDER that are neither empty nor encrypted.
std::vector<uint64_t> PlaintextBlocksOf(const stores::jetstream::StreamFolder& folder,
                                        const stores::jetstream::StreamFiles& files);

// Returns a finding for each file. BLOCKS has the result of PlaintextBlocksOf for each folder.
Findings PlaintextFindings(stores::Tree& tree, const stores::jetstream::StoreLayout& layout,
                           const std::vector<std::vector<uint64_t>>& blocks,
                           const NodeServers& servers, const Commands& commands);

}  // namespace atrest::analysis::jetstream
