// Subscriptions out of what the real server's nodes wrote, and the ways of queue groups, which no
// golden node has.
#include "harness/stores/raftlog/node_subscriptions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "harness/stores/encode.h"
#include "harness/stores/raftlog/node_log.h"
#include "reference/env/posix_env.h"

namespace atrest::stores {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

NodeState OfGolden(const std::string& node, const std::string& key) {
  env::PosixFileSystem files;
  return NodeLog::Read(files, "fixtures/cluster/" + node + "/raft/gold", {Secret(AsBytes(key))})
      .value()
      .state();
}

TEST(GoldenNodeSubscriptionsTest, DurableThatAcknowledgedAll) {
  for (const char* node : {"a", "b", "c"}) {
    const auto found = OfGolden(std::string("three-nodes-aes/") + node, "cluster key");
    EXPECT_THAT(found.damage, IsEmpty());
    EXPECT_EQ(found.locked, 0U);
    ASSERT_THAT(found.durables, SizeIs(1));
    const auto& [channel, durables] = *found.durables.begin();
    EXPECT_EQ(channel, "foo");
    ASSERT_THAT(durables, SizeIs(1));
    EXPECT_EQ(durables[0].state.last_sent, 4U);
    EXPECT_THAT(durables[0].pending, IsEmpty());
  }
}

// Its subscription is older than the snapshot, and the log does not have it any more.
TEST(GoldenNodeSubscriptionsTest, DurableOfASnapshotThatHoldsMessages) {
  for (const char* node : {"a", "b", "c"}) {
    const auto found = OfGolden(std::string("three-nodes-snapshot/") + node, "snapshot key");
    EXPECT_THAT(found.damage, IsEmpty());
    ASSERT_THAT(found.durables, SizeIs(1));
    const std::vector<Subscription>& durables = found.durables.at("foo");
    ASSERT_THAT(durables, SizeIs(1));
    EXPECT_FALSE(durables[0].pending.empty());
    EXPECT_EQ(durables[0].state.last_sent, *durables[0].pending.rbegin());
  }
}

TEST(GoldenNodeSubscriptionsTest, WrongKeyIsSaid) {
  EXPECT_GT(OfGolden("three-nodes-aes/a", "another").locked, 0U);
}

class SubscriptionReplayTest : public testing::Test {
 protected:
  using Sequences = std::vector<uint64_t>;
  static Bytes Packed(const Sequences& sequences) {
    Bytes packed;
    for (const uint64_t sequence : sequences) AppendVarint(packed, sequence);
    return packed;
  }
  void Do(unsigned type, unsigned part, const Bytes& body) {
    Bytes operation;
    AppendVarintField(operation, 1, type);
    AppendBytesField(operation, part, body);
    EXPECT_TRUE(replay.Apply(operation));
  }
  // A member of the durable queue "d:q", or a plain durable; INBOX is its ack inbox, too.
  void Subscribe(const std::string& client, const std::string& inbox, bool is_queue = true) {
    Bytes request;
    AppendBytesField(request, 1, AsBytes(client));
    AppendBytesField(request, 2, AsBytes("c"));
    if (is_queue) AppendBytesField(request, 3, AsBytes("q"));
    AppendBytesField(request, 7, AsBytes("d"));
    Bytes body;
    AppendBytesField(body, 1, request);
    AppendBytesField(body, 2, AsBytes(inbox));
    Do(1, 3, body);
  }
  void SendAndAck(const std::string& inbox, const Sequences& sent, const Sequences& acked) {
    Bytes body;
    AppendBytesField(body, 1, AsBytes("c"));
    AppendBytesField(body, 2, AsBytes(inbox));
    AppendBytesField(body, 3, Packed(sent));
    AppendBytesField(body, 4, Packed(acked));
    Do(4, 5, body);
  }
  void Leave(const std::string& inbox, bool unsubscribes) {
    Bytes body;
    AppendBytesField(body, 2, AsBytes("c"));
    AppendBytesField(body, 3, AsBytes(inbox));
    Do(unsubscribes ? 2 : 3, 4, body);
  }
  void Disconnect(const std::string& client) {
    Bytes body;
    AppendBytesField(body, 1, AsBytes(client));
    Do(7, 8, body);
  }
  // Of all durables of the channel.
  Sequences Owed() {
    std::set<uint64_t> owed;
    last_sent = 0;
    const auto durables = replay.Durables();
    if (!durables.contains("c")) return {};
    for (const Subscription& one : durables.at("c")) {
      owed.insert(one.pending.begin(), one.pending.end());
      last_sent = std::max(last_sent, one.state.last_sent);
    }
    return {owed.begin(), owed.end()};
  }

  SubscriptionReplay replay;
  uint64_t last_sent = 0;
};

TEST_F(SubscriptionReplayTest, MessagesOfLostOperationsStayUnacknowledged) {
  Subscribe("a", "inbox a");
  Subscribe("b", "inbox b");
  SendAndAck("inbox a", {1}, {1});
  replay.SkipOperations();
  SendAndAck("inbox a", {5}, {5});
  SendAndAck("inbox b", {4}, {4});
  EXPECT_THAT(Owed(), ElementsAre(2, 3));
}

TEST_F(SubscriptionReplayTest, WhatAMemberLeavesIsOwedToItsGroup) {
  Subscribe("x", "ix");
  Subscribe("y", "iy");
  SendAndAck("ix", {1, 3}, {});
  SendAndAck("iy", {2}, {2});
  Leave("ix", false);
  EXPECT_THAT(Owed(), ElementsAre(1, 3));
  // The leader gives them to who is left.
  SendAndAck("iy", {1, 3}, {3});
  EXPECT_THAT(Owed(), ElementsAre(1));
  Disconnect("y");
  EXPECT_THAT(Owed(), ElementsAre(1));
  EXPECT_EQ(last_sent, 3U);
  Subscribe("z", "iz");
  SendAndAck("iz", {}, {1});
  EXPECT_THAT(Owed(), IsEmpty());
  EXPECT_EQ(last_sent, 3U);
  Leave("iz", true);
  EXPECT_THAT(replay.Durables(), IsEmpty());
}

TEST_F(SubscriptionReplayTest, PlainDurableGoesOnWhereItWas) {
  Subscribe("x", "i1", false);
  SendAndAck("i1", {1, 2}, {1});
  Disconnect("x");
  Subscribe("x", "i2", false);
  Subscribe("x", "refused: it is there", false);
  SendAndAck("i2", {3}, {3});
  EXPECT_THAT(replay.Durables()["c"], SizeIs(1));
  EXPECT_THAT(Owed(), ElementsAre(2));
  EXPECT_EQ(last_sent, 3U);
  Leave("i2", true);
  EXPECT_THAT(replay.Durables(), IsEmpty());
}

}  // namespace
}  // namespace atrest::stores
