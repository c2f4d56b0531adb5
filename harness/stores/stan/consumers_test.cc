#include "harness/stores/stan/consumers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace atrest::stores {
namespace {

Subscription DurableMember(const std::string& client, const std::string& group,
                           const std::string& durable, uint64_t last_sent,
                           std::set<uint64_t> pending) {
  Subscription one;
  one.state.client_id = client;
  one.state.queue_group = group;
  one.state.durable_name = durable;
  one.state.last_sent = last_sent;
  one.state.is_durable = true;
  one.state.max_in_flight = 2;
  one.pending = std::move(pending);
  return one;
}

TEST(StanConsumersTest, MembersOfAQueueGroupAreOneConsumer) {
  std::vector<Consumer> consumers;
  AppendDurables(
      "c",
      {DurableMember("x", "d:workers", "", 7, {3, 7}), DurableMember("y", "d:workers", "", 9, {8})},
      consumers);
  ASSERT_EQ(consumers.size(), 1U);
  EXPECT_EQ(consumers[0].name, "d");
  EXPECT_EQ(consumers[0].group, "workers");
  EXPECT_EQ(consumers[0].ack_floor, 2U);
  EXPECT_EQ(consumers[0].last_sent, 9U);
  EXPECT_THAT(consumers[0].unacknowledged, ::testing::ElementsAre(3, 7, 8));
  EXPECT_EQ(consumers[0].max_in_flight, 4);
}

TEST(StanConsumersTest, SubscriptionsThatAreNotDurableAreLeftOut) {
  Subscription plain = DurableMember("x", "", "", 3, {3});
  plain.state.is_durable = false;
  std::vector<Consumer> consumers;
  AppendDurables("c", {plain}, consumers);
  EXPECT_TRUE(consumers.empty());
}

}  // namespace
}  // namespace atrest::stores
