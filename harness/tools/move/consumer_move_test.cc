#include "harness/tools/move/consumer_move.h"

#include <gtest/gtest.h>

namespace atrest::moving {
namespace {

// The stream has the sequences 1 to 20 except 9, and the durable was sent all up to 10.
std::optional<uint64_t> LastToDeliverOf(const std::set<uint64_t>& owed, uint64_t pending_max) {
  SequenceRanges present;
  present.AddRange(1, 20);
  present.Remove(9);
  Durable durable;
  durable.last_sent = 10;
  durable.unacknowledged = owed;
  return LastToDeliver(durable, present, pending_max);
}

TEST(ConsumerMoveTest, WithinTheLimitEverythingThatWasSentIsDelivered) {
  EXPECT_EQ(LastToDeliverOf({2, 8, 10}, 4), 10U);
}

TEST(ConsumerMoveTest, AtTheLimitTheUnacknowledgedEndIsLeftForLater) {
  EXPECT_EQ(LastToDeliverOf({2, 8, 10}, 2), 7U);
  EXPECT_EQ(LastToDeliverOf({7, 8, 10}, 1), 6U);
}

TEST(ConsumerMoveTest, AnAcknowledgedMessageBehindTooManyOthersCannotBeReached) {
  EXPECT_EQ(LastToDeliverOf({2, 3, 10}, 2), std::nullopt);
}

}  // namespace
}  // namespace atrest::moving
