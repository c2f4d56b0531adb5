#include "harness/scenario/verdict/bound.h"

#include <algorithm>
#include <iterator>

#include "harness/scenario/verdict/impact.h"
#include "reference/base/check.h"

namespace atrest::verdict {
namespace {

// What a bound is about.
constexpr unsigned kOfStream = 1;
constexpr unsigned kOfSequence = 2;
constexpr unsigned kOfConsumer = 4;
constexpr unsigned kOfMessages = 8;
constexpr unsigned kOfNumber = 16;
constexpr unsigned kOfAnything = kOfStream | kOfSequence | kOfConsumer | kOfMessages;

struct BoundRow {
  Bound bound;
  unsigned subject;
  const char* name;
};
constexpr BoundRow kBoundTable[] = {
    {Bound::kStream, kOfStream, "stream"},
    {Bound::kBlocksKept, kOfStream, "blocks_kept"},
    {Bound::kEmpty, kOfStream | kOfSequence | kOfNumber, "empty"},
    {Bound::kConsumer, kOfConsumer, "consumer"},
    {Bound::kOneMessage, kOfSequence | kOfMessages, "one_message"},
    {Bound::kOneBlock, kOfMessages, "one_block"},
    {Bound::kOldest, kOfMessages, "oldest"},
    {Bound::kNewest, kOfMessages, "newest"},
    {Bound::kNotNewest, kOfMessages, "not_newest"},
    {Bound::kWrittenBefore, kOfMessages, "written_before"},
    {Bound::kWrittenAfter, kOfMessages, "written_after"},
    {Bound::kDeleted, kOfMessages, "deleted"},
    {Bound::kPurged, kOfMessages, "purged"},
    {Bound::kOverLimit, kOfMessages, "over_limit"},
    {Bound::kOverSubjectLimit, kOfMessages, "over_subject_limit"},
    {Bound::kRemovedEarlier, kOfMessages, "removed_earlier"},
    {Bound::kSubjectOfRemoval, kOfMessages, "subject_of_removal"},
    {Bound::kCrowdedOut, kOfMessages, "crowded_out"},
    {Bound::kCrowdedByDeleted, kOfMessages, "crowded_by_deleted"},
    {Bound::kCrowdedInSubject, kOfMessages, "crowded_in_subject"},
    {Bound::kOverFormerLimit, kOfMessages, "over_former_limit"},
    {Bound::kDeadLetters, kOfMessages, "dead_letters"},
    {Bound::kBeforeCopied, kOfMessages, "before_copied"},
    {Bound::kCopies, kOfMessages, "copies"},
    {Bound::kReplaced, kOfMessages, "replaced"},
    {Bound::kOnce, kOfMessages, "once"},
    {Bound::kMqttQueue, kOfMessages, "mqtt_queue"},
    {Bound::kBeyondEnd, kOfMessages, "beyond_end"},
    {Bound::kDamagedFiles, kOfConsumer | kOfMessages, "damaged_files"},
    {Bound::kLooksEncrypted, kOfMessages, "looks_encrypted"},
    {Bound::kExplicitEmpty, kOfMessages, "explicit_empty"},
    {Bound::kAfterOtherKey, kOfMessages, "after_other_key"},
    {Bound::kAfterUnreadable, kOfMessages, "after_unreadable"},
    {Bound::kOversized, kOfMessages, "oversized"},
    {Bound::kNonAsciiName, kOfMessages, "non_ascii_name"},
    {Bound::kDisplaced, kOfSequence | kOfMessages, "displaced"},
    {Bound::kBehindConsumer, kOfMessages, "behind_consumer"},
    {Bound::kNoAckFloor, kOfMessages, "no_ack_floor"},
    {Bound::kBehindCopy, kOfMessages, "behind_copy"},
    {Bound::kOverdue, kOfMessages, "overdue"},
    {Bound::kUnacknowledged, kOfMessages, "unacknowledged"},
    {Bound::kMessageCount, kOfNumber, "message_count"},
    {Bound::kByteCount, kOfNumber, "byte_count"},
    {Bound::kFirstSequence, kOfNumber, "first_sequence"},
    {Bound::kLastSequence, kOfNumber, "last_sequence"},
    {Bound::kFirstTime, kOfNumber, "first_time"},
    {Bound::kLastTime, kOfNumber, "last_time"},
    {Bound::kDeletedCount, kOfNumber, "deleted_count"},
    {Bound::kDeletedList, kOfNumber, "deleted_list"},
    {Bound::kSubjectCounts, kOfNumber, "subject_counts"},
    {Bound::kConsumerCount, kOfNumber, "consumer_count"},
    {Bound::kPendingCount, kOfNumber, "pending_count"},
    {Bound::kConsumerPosition, kOfNumber, "consumer_position"},
    {Bound::kAckFloor, kOfNumber, "ack_floor"},
    {Bound::kUnacknowledgedCount, kOfNumber, "unacknowledged_count"},
    {Bound::kRedeliveredCount, kOfNumber, "redelivered_count"},
    {Bound::kDeliveryCount, kOfNumber, "delivery_count"},
    {Bound::kConsumerSequence, kOfNumber, "consumer_sequence"},
    {Bound::kTampered, kOfAnything, "tampered"},
    {Bound::kOneNode, kOfAnything, "one_node"},
    {Bound::kSomeNodes, kOfAnything, "some_nodes"},
    {Bound::kBelowForged, kOfMessages, "below_forged"},
    {Bound::kEmptiedBlock, kOfMessages, "emptied_block"},
};

const BoundRow& RowOfBound(Bound bound) {
  const auto* const row = std::ranges::find(kBoundTable, bound, &BoundRow::bound);
  ATREST_CHECK(row != std::end(kBoundTable));
  return *row;
}

}  // namespace

const char* NameOf(Bound bound) { return RowOfBound(bound).name; }

std::optional<Bound> BoundNamed(std::string_view name) {
  const auto* const row = std::ranges::find(kBoundTable, name, &BoundRow::name);
  return row == std::end(kBoundTable) ? std::nullopt : std::optional(row->bound);
}

bool IsBoundOf(Bound bound, Effect effect) {
  unsigned subject = kOfMessages;
  if (effect == Effect::kStreamLost || effect == Effect::kStreamUnavailable) subject = kOfStream;
  if (effect == Effect::kWrongNumber) subject = kOfNumber;
  if (effect == Effect::kSequenceReused) subject = kOfSequence;
  if (effect == Effect::kConsumerLost || effect == Effect::kConsumerRewound) subject = kOfConsumer;
  return effect != Effect::kNone && (RowOfBound(bound).subject & subject) != 0;
}

}  // namespace atrest::verdict
