// What consumers deliver, and what their acknowledgements remove.
#include <gmock/gmock.h>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class JetstreamConsumerTest : public testing::Test, public JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }
  using Reply = scenario::AckFetched::Reply;

  // The stream has 1 and 2 on s.a, and 3 and 4 on s.b.
  void Begin() {
    Do(stream_);
    Store({1, 2});
    Store({3, 4}, "s.b");
    Do(consumer_);
  }
  std::string Fetch(const Sequences& fresh, const Sequences& again = {}, uint64_t max = 100) {
    Deliveries deliveries = Published(again);
    for (verdict::Delivery& delivery : deliveries) delivery.redelivered = true;
    for (const verdict::Delivery& delivery : Published(fresh)) deliveries.push_back(delivery);
    return See(scenario::JetstreamStep(scenario::Fetch{"S", consumer_.consumer, max}),
               verdict::Read{deliveries, ""});
  }
  std::string TryFetch(const Sequences& fresh, const Sequences& again = {}, uint64_t max = 100) {
    return Try([&] { return Fetch(fresh, again, max); });
  }
  void Ack(const Sequences& sequences, Reply reply = Reply::kAck) {
    Do(scenario::AckFetched{"S", consumer_.consumer, sequences, reply});
  }

  scenario::MakeConsumer consumer_{"S", "C", 3600};
};

TEST_F(JetstreamConsumerTest, FiltersAndOrder) {
  consumer_.filters = {"s.b"};
  Begin();
  EXPECT_EQ(TryFetch({3, 4}), "");
  EXPECT_EQ(TryFetch({3}, {}, 1), "");
  EXPECT_THAT(TryFetch({4}, {}, 1), StartsWith("skipped by the consumer: S:3"));
  EXPECT_THAT(TryFetch({2, 3, 4}), HasSubstr("the consumer's filter excludes it: S:2"));
}

TEST_F(JetstreamConsumerTest, StartingPoints) {
  using Deliver = scenario::MakeConsumer::Deliver;
  Begin();
  const auto check = [&](const char* name, Deliver deliver, const Sequences& right) {
    consumer_.consumer = name;
    consumer_.deliver = deliver;
    Do(consumer_);
    EXPECT_EQ(TryFetch(right), "") << name;
    EXPECT_THAT(TryFetch({1, 2, 3, 4}), HasSubstr("the consumer starts after it: S:1")) << name;
    EXPECT_EQ(TryFetch({}).empty(), right.empty()) << name;
  };
  check("new", Deliver::kNew, {});
  check("last", Deliver::kLast, {4});
  check("each", Deliver::kLastPerSubject, {2, 4});
  consumer_.start_sequence = 3;
  check("third", Deliver::kAll, {3, 4});
}

TEST_F(JetstreamConsumerTest, PendingMessagesSurviveAStopButMaybeNotAKill) {
  Begin();
  EXPECT_EQ(Fetch({1, 2, 3, 4}), "");
  Restart();
  EXPECT_EQ(TryFetch({}), "");
  EXPECT_THAT(TryFetch({1}), StartsWith("the consumer has forgotten that it delivered: S:1"));
  EXPECT_THAT(TryFetch({}, {1}), StartsWith("delivered again before the ack wait was over"));
  Store({5});
  EXPECT_EQ(Fetch({5}), "");
  KillAndStart();
  EXPECT_EQ(TryFetch({5}), "");
  EXPECT_NE(TryFetch({4, 5}), "");
}

TEST_F(JetstreamConsumerTest, NakRedeliversUpToTheLimitAndTermDoesNot) {
  consumer_.max_deliver = 2;
  Begin();
  EXPECT_EQ(Fetch({1, 2, 3, 4}), "");
  Ack({1}, Reply::kNak);
  Ack({2}, Reply::kTerm);
  Ack({3}, Reply::kProgress);
  EXPECT_THAT(TryFetch({}), StartsWith("not handed out: S:1"));
  EXPECT_THAT(TryFetch({}, {1, 2}), StartsWith("acked and handed out again: S:2"));
  EXPECT_EQ(Fetch({}, {1}), "");
  Ack({1}, Reply::kNak);
  EXPECT_EQ(TryFetch({}), "");
  EXPECT_THAT(TryFetch({}, {1}), StartsWith("delivered more often than the consumer allows"));
}

TEST_F(JetstreamConsumerTest, TheLimitOnPendingMessagesHoldsBackNewOnes) {
  consumer_.max_ack_pending = 2;
  Begin();
  EXPECT_THAT(TryFetch({1, 2, 3}), HasSubstr("too many messages are pending"));
  EXPECT_EQ(Fetch({1, 2}), "");
  Ack({1});
  EXPECT_THAT(TryFetch({}), StartsWith("not handed out: S:3"));
  EXPECT_EQ(Fetch({3}), "");
}

TEST_F(JetstreamConsumerTest, OneAckMayCoverAllEarlierMessages) {
  consumer_.ack_policy = scenario::MakeConsumer::AckPolicy::kAll;
  Begin();
  EXPECT_EQ(Fetch({1, 2, 3, 4}), "");
  Ack({3});
  EXPECT_THAT(TryFetch({}, {2}), StartsWith("acked and handed out again: S:2"));
}

TEST_F(JetstreamConsumerTest, PausedAndDeletedConsumersDeliverNothing) {
  Begin();
  Do(scenario::PauseConsumer{"S", "C"});
  Restart();
  EXPECT_EQ(TryFetch({}), "");
  EXPECT_THAT(TryFetch({1}), HasSubstr("the consumer is paused"));
  Do(scenario::PauseConsumer{"S", "C", true});
  EXPECT_THAT(TryFetch({}), StartsWith("not handed out"));
  Do(scenario::RemoveConsumer{"S", "C"});
  EXPECT_EQ(TryFetch({}), "the consumer C of S was deleted and is back");
}

TEST_F(JetstreamConsumerTest, AConsumerInMemoryMayBeLost) {
  consumer_.memory = true;
  Begin();
  Restart();
  EXPECT_EQ(See(scenario::JetstreamStep(scenario::Fetch{"S", "C"}), verdict::Read{{}, kRefused}),
            "");
}

TEST_F(JetstreamConsumerTest, InterestKeepsAMessageUntilEveryMatchingConsumerHasAcked) {
  stream_.retention = scenario::MakeStream::Retention::kInterest;
  Do(stream_);
  Store({1});
  Do(consumer_);
  Do(scenario::MakeConsumer{"S", "D", 3600, {"s.b"}});
  Store({2});
  Store({3}, "s.b");
  EXPECT_THAT(TryRead({1, 2, 3}), EndsWith("(no consumer was interested in it)"));
  EXPECT_EQ(Fetch({2, 3}), "");
  Ack({2, 3});
  EXPECT_EQ(TryRead({2, 3}), "") << "removal takes a moment";
  Restart();
  EXPECT_EQ(TryRead({3}), "");
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: S:3"));
  EXPECT_THAT(TryRead({2, 3}), StartsWith("removed and back: S:2"));
}

TEST_F(JetstreamConsumerTest, TheConsumersOfAWorkQueueMayNotOverlap) {
  stream_.retention = scenario::MakeStream::Retention::kWorkQueue;
  consumer_.filters = {"s.a"};
  Begin();
  EXPECT_EQ(Answer(scenario::MakeConsumer{"S", "D"}, kRefused), "");
  EXPECT_NE(Answer(scenario::MakeConsumer{"S", "D", 30, {"s.b"}}, kRefused), "");
  EXPECT_EQ(Fetch({1, 2}), "");
  Ack({1}, Reply::kTerm);
  EXPECT_THAT(Answer(scenario::AwaitStream{"S", 3}, "it stays at 4"), HasSubstr("does not come"));
  Do(scenario::AwaitStream{"S", 3});
  EXPECT_THAT(TryRead({1, 2, 3, 4}), StartsWith("removed and back: S:1"));
  KillAndStart();
  EXPECT_EQ(TryRead({1, 2, 3, 4}), "") << "the reply may be forgotten";
}

TEST_F(JetstreamConsumerTest, AJobThatLeavesAfterADoubtfulAckCountsAsAcknowledged) {
  stream_.retention = scenario::MakeStream::Retention::kWorkQueue;
  Begin();
  EXPECT_EQ(Fetch({1, 2, 3, 4}), "");
  KillAndStart();
  Ack({1});
  EXPECT_EQ(TryRead({1, 2, 3, 4}), "") << "the delivery may be forgotten";
  EXPECT_EQ(Read({2, 3, 4}), "");
  ASSERT_THAT(TryRead({1, 2, 3, 4}), StartsWith("removed and back: S:1"));
  EXPECT_TRUE(findings_.at(0).impacts.at(0).bounds.contains(Bound::kDeleted));
  KillAndStart();
  EXPECT_EQ(TryRead({1, 2, 3, 4}), "") << "the reply may be forgotten";
}

}  // namespace
}  // namespace atrest::oracle
