// The blocks that the streams of a JetStream server have on disk, and what has happened to them
// between two listings. Written scenarios and exhaustive tests confirm their steps by this.
// Errors: none; what cannot be listed is unknown.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"

namespace atrest::runner {

using BlockSizes = std::map<uint64_t, uint64_t>;           // By the block's number.
using StreamBlocks = std::map<std::string, BlockSizes>;    // By node.
using StoredBlocks = std::map<std::string, StreamBlocks>;  // By stream.

// It is empty if the format is unknown, or if the files cannot be listed.
std::optional<StoredBlocks> ListStoredBlocks(driver::Driver& server);

// The most blocks that were closed, shrunk or removed on any one node.
uint64_t CountChangedBlocks(scenario::BlockEffect::Kind kind, const StreamBlocks& before,
                            const StreamBlocks& after);

}  // namespace atrest::runner
