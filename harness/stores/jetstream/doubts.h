// Why a message that a server would serve may not belong to its stream any more. No tool drops such
// a message: it keeps it with a warning, or saves it beside its output.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/sealing.h"
#include "harness/stores/store.h"

namespace atrest::stores::jetstream {

// Of several doubts about one message, the first in this list counts.
enum class Doubt : uint8_t {
  kDiverged,            // Another replica lacks it, although this one is not behind.
  kRemoved,             // A tombstone, an index or a rollup in its own files proves its removal.
  kRemovedInOtherCopy,  // Such a record in a later copy shows its removal, but not why.
  kOnlyInOlderCopy,     // A later copy lacks it, without a record of its own removal.
  kLikelyEvicted,       // See Evictions in stream_scan.h.
  kRemovedInEarlierCopy,
  kPossiblyEvicted,
  // A stream cannot hold these beside its other messages.
  kOtherVersion,
  kOtherStream,
  kTooLarge,  // See kLoadableRecordBytesMax.
  // The consumers of a queue are done with it, but no tombstone or index shows its removal.
  kAcknowledged,
  kPossiblyAcknowledged,  // A consumer may instead have skipped it, or given up on it.
  kPossiblyCut,           // Another copy lacks it, where a server may have cut off a damaged block.
  // Only a merge sets these aside.
  kPassedWithoutProof,  // A server would deliver it only if a consumer were set back.
  kDroppedMarker,
};

// No set is empty.
using Doubts = std::map<Doubt, Sequences>;

// Whether the files prove that the message was removed.
bool IsProven(Doubt doubt);
// Whether the message may just as well belong to the stream, so that the tools keep it.
bool IsWeak(Doubt doubt);
// A clause about the message, which it calls "it".
const char* Explain(Doubt doubt);

void AddDoubt(Doubt doubt, const Sequences& messages, Doubts& doubts);
std::optional<Doubt> DoubtAbout(uint64_t sequence, const Doubts& doubts);
Sequences AllIn(const Doubts& doubts);
// Returns the doubts about MESSAGES, with only the one that counts for each.
Doubts DoubtsAbout(const Sequences& messages, const Doubts& doubts);

// Equal for two records if they have the same sequence, subject, headers and payload.
Digest32 ContentDigest(const FoundMessage& message);

}  // namespace atrest::stores::jetstream
