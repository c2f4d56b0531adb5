// The bounds within which an oracle can show harm to lie. harness/conformance/cases/suite/README.md
// defines them. Their names are promised, so add one sparingly.
// Threads: pure functions.
#pragma once

#include <optional>
#include <set>
#include <string_view>

namespace atrest::verdict {

enum class Effect;  // See impact.h.

enum class Bound {
  kStream,
  kBlocksKept,
  kEmpty,
  kConsumer,
  kOneMessage,
  kOneBlock,
  kOldest,
  kNewest,
  kNotNewest,
  kWrittenBefore,
  kWrittenAfter,
  kDeleted,
  kPurged,
  kOverLimit,
  kOverSubjectLimit,
  kRemovedEarlier,
  kSubjectOfRemoval,
  kCrowdedOut,
  kCrowdedByDeleted,
  kCrowdedInSubject,
  kOverFormerLimit,
  kDeadLetters,
  kBeforeCopied,
  kCopies,
  kReplaced,
  kOnce,
  kMqttQueue,
  kBeyondEnd,
  kDamagedFiles,
  kLooksEncrypted,
  kExplicitEmpty,
  kAfterOtherKey,
  kAfterUnreadable,
  kOversized,
  kNonAsciiName,
  kDisplaced,
  kBehindConsumer,
  kNoAckFloor,
  kBehindCopy,
  kOverdue,
  kUnacknowledged,
  kMessageCount,
  kByteCount,
  kFirstSequence,
  kLastSequence,
  kFirstTime,
  kLastTime,
  kDeletedCount,
  kDeletedList,
  kSubjectCounts,
  kConsumerCount,
  kPendingCount,
  kConsumerPosition,
  kAckFloor,
  kUnacknowledgedCount,
  kRedeliveredCount,
  kDeliveryCount,
  kConsumerSequence,
  kTampered,
  kOneNode,
  kSomeNodes,
  kBelowForged,
  kEmptiedBlock,
};
using Bounds = std::set<Bound>;

const char* NameOf(Bound bound);
std::optional<Bound> BoundNamed(std::string_view name);

// Whether the bound says anything about this effect.
bool IsBoundOf(Bound bound, Effect effect);

}  // namespace atrest::verdict
