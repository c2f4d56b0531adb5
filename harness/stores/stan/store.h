// The file store of NATS Streaming as a Store. Its address is the directory that the server's -dir
// option names. Channels are listed when the store is opened. In ReadMode::kServed their slices are
// listed on every call, because a running server adds and removes slices.
// Memory: one message, and at most about 100 bytes for each message of one slice.
// Errors: in ReadMode::kServed, kCorrupt if a data file cannot be read at all.
// Threads: as harness/stores/store.h.
#pragma once

#include "harness/stores/format.h"
#include "harness/stores/probe.h"

namespace atrest::stores {

extern const Format kStanFileFormat;

// Whether ENTRIES are those of a channel's directory.
bool IsChannelDirectory(const DirectoryEntries& entries);

}  // namespace atrest::stores
