// Finds the messages that a stream's limits and rollups evicted while its server ran. A server
// writes no tombstone for those that a limit evicts. If it rebuilds its index, it applies the
// limits only to what is left at the end, so they return where a later deletion has made room.
// The order of the messages and tombstones in the blocks still shows that they were evicted.
// Memory: 24 bytes for each message that a limit or a rollup may concern.
// Threads: pure functions.
#pragma once

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

// Whether RULES can evict a message, so that a scan must keep what FindEvicted needs.
bool CanEvict(const StreamRules& rules);

// Replays the records that follow the indexes, once the blocks of SCAN are compared with these. The
// limits are taken to have been the same for all of those records, unless the files show otherwise.
// The result is empty if a server that applies the limits at its start finds every evicted message.
Sequences FindEvicted(const StreamFiles& files, const StreamScan& scan);

}  // namespace atrest::stores::jetstream
