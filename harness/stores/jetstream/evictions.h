// Finds the messages that a stream's limits and rollups evicted while its server ran. A server
// writes no tombstone for those that a limit evicts. If it rebuilds its index, it applies the
// limits only to what is left at the end, so they return where a later deletion has made room.
// The order of the messages and tombstones in the blocks still suggests that they were evicted.
// It is no proof: the blocks look the same if the limit was set after that deletion.
// Memory: 24 bytes for each message that a limit or a rollup may concern.
// Threads: pure functions.
#pragma once

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

// Whether RULES can evict a message, so that a scan must keep what FindEvictions needs.
bool CanEvict(const StreamRules& rules);

// A message up to this sequence may have had a tombstone in a block that is gone or damaged.
uint64_t EndOfLostTombstones(const StreamFiles& files, const StreamScan& scan);

// Replays the records that follow the indexes, once the blocks of SCAN are compared with these.
// The result is empty if a server that applies the limits at its start finds every evicted message.
//
// An eviction by a limit is likely only if the stream had that limit already, as the time of its
// configuration shows. Otherwise it is merely possible. The exception is the history of a bucket,
// which can be lowered but is never absent. If the files contradict the limits, these were higher
// for some time, and every eviction is merely possible.
//
// A queue writes a tombstone for each acknowledgement, so it makes room all the time. Its messages
// are therefore never likely to be evicted, and possibly only under a limit that it had already.
Evictions FindEvictions(const StreamFiles& files, const StreamScan& scan);

}  // namespace atrest::stores::jetstream
