// Accounts, backups, objects, MQTT, and clusters whose nodes are restarted one at a time.
#include <gmock/gmock.h>

#include "harness/conformance/oracles/model/jetstream/subjects.h"
#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class JetstreamModelStepsTest : public testing::Test, public JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }
  std::string TryStep(const scenario::JetstreamStep& step, const verdict::Read& seen) {
    return Try([&] { return See(step, seen); });
  }
  void PublishMqtt(const scenario::MqttPublish& step) {
    EXPECT_EQ(See(scenario::JetstreamStep(step), verdict::Published{step.payloads.size(), ""}), "");
  }
};

TEST_F(JetstreamModelStepsTest, EachAccountHasStreamsOfItsOwn) {
  settings_.accounts = {"A", "B", "C"};
  Restart();
  for (const char* account : {"A", "B"}) {
    Do(scenario::UseAccount{account});
    Do(stream_);
  }
  Store({1});
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: B/S:1"));
  Do(scenario::UseAccount{"A"});
  EXPECT_EQ(TryRead({}), "");
  EXPECT_THAT(TryRead({1}), StartsWith("published by nobody: A/S:1"));
  Do(scenario::UseAccount{"C"});
  EXPECT_THAT(TryRead({}), HasSubstr("only another account has it"));
  settings_.accounts = {"A"};
  Restart();
  Do(scenario::UseAccount{"B"});
  EXPECT_EQ(See(scenario::Read{"S"}, verdict::Read{{}, kRefused}), "");
}

TEST_F(JetstreamModelStepsTest, ARestoredStreamIsAsItWasAtItsBackup) {
  Do(stream_);
  Store({1});
  Do(scenario::BackUpStream{"S", "copy"});
  Store({2});
  const scenario::RestoreStream restore{"S", "copy"};
  EXPECT_EQ(Answer(restore, kRefused), "") << "the stream exists";
  Do(scenario::RemoveStream{"S"});
  EXPECT_EQ(TryRead({}), "the stream S was deleted and is back");
  EXPECT_THAT(Answer(restore, kRefused), HasSubstr("cannot be restored"));
  Do(restore);
  EXPECT_EQ(TryRead({1}), "");
  EXPECT_NE(TryRead({}), "");
  EXPECT_NE(TryRead({1, 2}), "");
}

TEST_F(JetstreamModelStepsTest, ObjectsAreReadAsTheyWereLastStored) {
  scenario::MakeStream store{"OBJ_x"};
  store.object_store = true;
  Do(store);
  Do(scenario::PutObject{"OBJ_x", "o", "old data", 3});
  Do(scenario::PutObject{"OBJ_x", "o", "new data", 3});
  const scenario::GetObject get{"OBJ_x", "o"};
  const verdict::Read right{{{0, "new data", "o"}}, ""};
  const verdict::Read missing{{}, scenario::kNoSuchObject};
  EXPECT_EQ(TryStep(get, right), "");
  EXPECT_THAT(TryStep(get, {{{0, "new date", "o"}}, ""}), HasSubstr("differs from byte 7"));
  EXPECT_THAT(TryStep(get, missing), HasSubstr("is lost"));
  Do(scenario::RemoveObject{"OBJ_x", "o"});
  EXPECT_EQ(TryStep(get, missing), "");
  EXPECT_THAT(TryStep(get, right), HasSubstr("although it was deleted"));
}

TEST_F(JetstreamModelStepsTest, MqttRetainsTheLastMessageOfATopic) {
  settings_.mqtt = true;
  Restart();
  PublishMqtt({"a/b", {"old", "new"}, 1, true});
  const scenario::MqttReceive receive{"", "a/+", 1, 1};
  const verdict::Read old{{{0, "old", "a/b"}}, ""};
  EXPECT_EQ(Try([&] { return KillAndStart(), See(scenario::JetstreamStep(receive), old); }), "");
  Restart();
  EXPECT_EQ(TryStep(receive, {{{0, "new", "a/b"}}, ""}), "");
  EXPECT_THAT(TryStep(receive, old), HasSubstr("neither retained nor queued"));
  EXPECT_EQ(TryStep(receive, {}), "a retained MQTT message is lost: \"new\" on a/b");
  EXPECT_TRUE(IsTopicOf("a/#", "a"));
  EXPECT_FALSE(IsTopicOf("a/+", "a"));
  EXPECT_FALSE(IsTopicOf("#", "$SYS/a"));
}

TEST_F(JetstreamModelStepsTest, AnMqttSessionQueuesWhatItSubscribedTo) {
  settings_.mqtt = true;
  Restart();
  EXPECT_EQ(See(scenario::JetstreamStep(scenario::MqttReceive{"id", "a/#"}), verdict::Read{}), "");
  PublishMqtt({"a/b", {"queued"}});
  PublishMqtt({"c", {"elsewhere"}});
  Restart();
  const scenario::MqttReceive receive{"id", "", 1, 1};
  const verdict::Read right{{{0, "queued", "a/b"}}, ""};
  EXPECT_THAT(TryStep(receive, {}), StartsWith("the MQTT session id has lost a queued message"));
  EXPECT_NE(TryStep(receive, {{{0, "elsewhere", "c"}}, ""}), "");
  EXPECT_EQ(See(scenario::JetstreamStep(receive), right), "");
  Restart();
  EXPECT_NE(TryStep(receive, right), "") << "it was acknowledged";
}

TEST_F(JetstreamModelStepsTest, ALostMqttQueueSaysWhenItBeganAndHidesNoRetainedMessage) {
  settings_.mqtt = true;
  Restart();
  model_.set_step(1);
  PublishMqtt({"c", {"retained"}, 1, true});
  model_.set_step(2);
  See(scenario::JetstreamStep(scenario::MqttReceive{"id", "a/#"}), verdict::Read{});
  model_.set_step(3);
  PublishMqtt({"a/b", {"queued"}});
  TryStep(scenario::MqttReceive{"id", "c", 1, 2}, {});
  const std::vector<verdict::Impact>& impacts = findings_.at(0).impacts;
  ASSERT_EQ(impacts.size(), 2U);
  EXPECT_EQ(impacts[0].first_step, 1U);
  EXPECT_EQ(impacts[0].facts_from, 2U);
}

TEST_F(JetstreamModelStepsTest, AStreamCreatedUnderAWrongKeyDisplacesNothing) {
  stream_.max_messages_per_subject = 1;
  Do(stream_);
  Store({1});
  settings_.key_option = "L";
  Restart();
  Do(stream_);
  settings_.key_option = "K";
  Restart();
  EXPECT_THAT(Read({}), StartsWith("acked and lost: S:1"));
}

TEST_F(JetstreamModelStepsTest, CiphersHaveSeveralSpellings) {
  Do(stream_);
  Store({1});
  settings_.cipher = "ChaChaPoly";
  Restart();
  EXPECT_NE(Read({}), "");
  EXPECT_EQ(findings_.front().requirement, "J-kept");
}

class JetstreamNodesTest : public testing::Test, public JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }
  JetstreamNodesTest() : JetstreamModelFixture(3) { stream_.replicas = 3; }
  std::string TryLack(const std::string& stream) {
    return Try([&] { return See(scenario::Read{stream}, verdict::Read{{}, "no answer"}); });
  }
};

TEST_F(JetstreamNodesTest, AStreamIsServedWhileAMajorityOfItsReplicasRuns) {
  Do(stream_);
  Do(scenario::MakeStream{"SINGLE"});
  EXPECT_EQ(Stop("a"), "");
  EXPECT_EQ(TryLack("SINGLE"), "");
  EXPECT_THAT(TryLack("S"), StartsWith("the stream S is lost"));
  Store({1});
  EXPECT_EQ(Stop("b"), "");
  EXPECT_EQ(TryLack("S"), "");
  EXPECT_EQ(Start("stopped"), "");
  EXPECT_NE(TryLack("SINGLE"), "");
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost"));
}

TEST_F(JetstreamNodesTest, AKeyCanBeChangedNodeByNode) {
  Do(stream_);
  Store({1});
  settings_.key_option = "L";
  settings_.previous_key = "K";
  for (const char* node : {"a", "b", "c"}) {
    EXPECT_EQ(Stop(node), "");
    const auto refuse = [&] {
      return See(scenario::Start{settings_}, verdict::Started{false, "no"}, node);
    };
    EXPECT_EQ(Try(refuse), "a node must start, and refused: no");
    EXPECT_EQ(Start(node), "");
  }
  settings_.previous_key.reset();
  Restart();
  EXPECT_NE(Read({}), "");
  EXPECT_EQ(findings_.front().requirement, "J-change-key");
}

TEST_F(JetstreamNodesTest, NothingIsPromisedOnceANodeRunsWithAWrongKey) {
  EXPECT_EQ(Stop("a"), "");
  settings_.key_option = "L";
  EXPECT_EQ(See(scenario::Start{settings_}, verdict::Started{false, "no"}, "a"), "");
  EXPECT_FALSE(model_.is_silent());
  EXPECT_EQ(Start("a"), "");
  EXPECT_TRUE(model_.is_silent());
}

TEST_F(JetstreamNodesTest, AMoveKeepsEveryStreamAndARemovedPeerOnlyAReplicatedOne) {
  stream_.replicas = 3;
  Do(stream_);
  Store({1});
  Do(scenario::RemovePeer{"S"});
  EXPECT_NE(TryRead({}), "");
  stream_.replicas = 1;
  Update();
  Do(scenario::MoveStream{"S"});
  EXPECT_NE(TryRead({}), "");
  Do(scenario::RemovePeer{"S"});
  EXPECT_EQ(Read({}), "");
}

TEST_F(JetstreamNodesTest, OnlyAPlacementIsFollowedAmongTheOptions) {
  stream_.options["placement"] = R"({"tags":["node:a"]})";
  Do(stream_);
  Store({1});
  EXPECT_NE(TryRead({}), "");
  stream_.options["max_age"] = "1";
  EXPECT_NE(Answer(scenario::UpdateStream{stream_}), "");
  EXPECT_EQ(findings_.front().oracle, Oracle::kUnchecked);
  EXPECT_EQ(Read({}), "");
}

}  // namespace
}  // namespace atrest::oracle
