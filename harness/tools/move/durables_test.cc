#include "harness/tools/move/durables.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace atrest::moving {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

stores::Subscription Member(const std::string& client, const std::string& group,
                            const std::string& durable, uint64_t last_sent,
                            std::set<uint64_t> pending) {
  stores::Subscription one;
  one.state.client_id = client;
  one.state.queue_group = group;
  one.state.durable_name = durable;
  one.state.last_sent = last_sent;
  one.state.is_durable = true;
  one.state.max_in_flight = 2;
  one.pending = std::move(pending);
  return one;
}

TEST(DurablesTest, MembersOfAQueueAreOneDurable) {
  const auto durables =
      DurablesOf({Member("x", "d:workers", "", 7, {3, 7}), Member("y", "d:workers", "", 9, {8})});
  ASSERT_THAT(durables, SizeIs(1));
  EXPECT_EQ(durables[0].Shown(), "durable d of queue group workers");
  EXPECT_EQ(durables[0].last_sent, 9U);
  EXPECT_THAT(durables[0].unacknowledged, ElementsAre(3, 7, 8));
  EXPECT_EQ(durables[0].max_in_flight, 4);
}

TEST(DurablesTest, WhatIsNotDurableIsLeftOut) {
  auto plain = Member("x", "", "", 3, {3});
  plain.state.is_durable = false;
  EXPECT_THAT(DurablesOf({plain}), SizeIs(0));
}

TEST(DurablesTest, ConsumersOfOneNameAreToldApartByTheirClients) {
  const auto durables = DurablesOf({Member("a.b", "", "d", 1, {}), Member("c", "", "d", 1, {}),
                                    Member("c", "", "own one", 1, {})});
  ASSERT_THAT(durables, SizeIs(3));
  EXPECT_EQ(ConsumerName(durables[0], durables), "d_a_b");
  EXPECT_EQ(ConsumerName(durables[1], durables), "d_c");
  EXPECT_EQ(ConsumerName(durables[2], durables), "own_one");
}

}  // namespace
}  // namespace atrest::moving
