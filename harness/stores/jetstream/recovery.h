// Which messages of a stream a given release of nats-server serves after its start: whether it
// accepts the index, and what its limits, expiry and retention then remove. This assumes that the
// server opens the stream at all. No file is read, so trying several releases is cheap.
// Threads: values and pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/stores/jetstream/releases.h"
#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

using release::Release;

// Returns releases from FIRST to LAST, at least one, that cover every result of Recover there.
std::vector<Release> ReleasesToTry(const Release& first, const Release& last);

// Why a server does not serve an intact message that a block holds.
enum class Removal : uint8_t {
  // These were gone before the server stopped.
  kDeleted,    // A tombstone or the index says so.
  kOverLimit,  // A limit removed it, which only a later index would have recorded.
  // The stream's own rules remove these at the start.
  kLoweredLimit,  // The index lists it, but the stream is over a limit.
  kTooOld,
  kPastTtl,
  kAcknowledged,
  // These are losses.
  kDisplaced,        // Messages that had been removed return, and count against a limit.
  kOverFullSubject,  // Its subject is over a limit that never removes messages while a server runs.
  kTooOldForever,    // max_age removes it at the start although it has "Nats-TTL: never".
  kBehindDamage,     // The server reads a block only up to its first bad record.
  kFirstSequence,    // The server purges a stream that still begins at its configured first_seq.
  kReplayedPurge,  // The Raft log has a purge of the empty stream, which the server does not bound.
  kIgnoredConsumer,  // A consumer needs it, but the server can overlook one that has no ack floor.
  kDeadLetter,       // It has reached max_deliver, and the server takes it for acknowledged.
};

bool WasGoneBefore(Removal removal);
bool IsLoss(Removal removal);
// A clause that begins with "a server", for the removals that happen at the start.
const char* Explain(Removal removal);

enum class IndexUse {
  kAccepted,
  kAbsent,    // There is no index.db, or the release reads none.
  kStale,     // It does not match the blocks, so the server rebuilds it.
  kRejected,  // It is damaged or of a later version, or its key or a subject is wrong.
};

struct Recovery {
  IndexUse index = IndexUse::kAbsent;
  Sequences served = {};
  std::map<Removal, Sequences> removed = {};  // The other intact messages. No set is empty.
  // Served messages that had been removed, as a tombstone or an index shows, or that were
  // likely evicted or acknowledged.
  Sequences returned = {};
  // The same for those that a server has been serving again since it encrypted the stream.
  Sequences returned_earlier = {};
  // About those that have returned or may have, and about those that count as removed instead of
  // lost only because they were likely evicted.
  Doubts doubts = {};
  uint64_t first_sequence = 0;  // As the stream's state shows them.
  uint64_t last_sequence = 0;
  uint64_t last_before_log = 0;  // The last sequence before the server applies its Raft log.

  uint64_t Count(Removal removal) const;
  // Empty for a message that is served, or that no block holds.
  std::optional<Removal> RemovalOf(uint64_t sequence) const;
  // The messages that are served, or that are removed only at the start.
  Sequences Held() const;
};

// Which entries of the stream's Raft log a server applies. A cluster usually commits all entries
// that a node has stored.
enum class LogUse { kAll, kCommitted, kNone };

struct StartConditions {
  Release release = {};
  // The server changes the cipher or the key of the stream, so it cannot read the indexes.
  bool converts = false;
  LogUse log = LogUse::kAll;
};

Recovery Recover(const StreamFiles& files, const StreamScan& scan, const StartConditions& start);

}  // namespace atrest::stores::jetstream
