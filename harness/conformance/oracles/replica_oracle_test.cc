#include "harness/conformance/oracles/replica_oracle.h"

#include <gtest/gtest.h>

namespace atrest::judge {
namespace {

// The stream S has three acknowledged messages, and its consumer C has acknowledged the first.
class ReplicaOracleTest : public testing::Test {
 protected:
  ReplicaOracleTest() {
    scenario::MakeStream stream{"S"};
    stream.replicas = 3;
    Accept(stream);
    Accept(scenario::MakeConsumer{"S", "C"});
    Take(scenario::Publish{"S", {"one", "two"}}, verdict::Published{2, "", {1, 2}});
    Accept(scenario::AckFetched{"S", "C", {1}});
    Take(scenario::Publish{"S", {"three", "unanswered"}}, verdict::Published{1, "timeout", {3}});
    served_.starts.resize(2);
    for (auto& readings : served_.starts) {
      for (const char* node : {"a", "b", "c"}) {
        readings.push_back(
            {node, "S", "", "", {{1, "one", "S"}, {2, "two", "S"}, {3, "three", "S"}}});
        readings.push_back({node, "S", "C", "", {}, 1});
      }
    }
  }

  static scenario::Scenario OfThreeNodes() {
    scenario::Scenario made;
    made.requirements = {"J-kept"};
    made.needs = {"jetstream"};
    made.cluster.emplace();
    return made;
  }
  std::string Take(const scenario::Action& action, const verdict::Outcome& outcome = {},
                   const std::string& node = "") {
    const auto finding = oracle_.Observe({"", action, node}, {{outcome, {}, node}});
    return finding ? finding->message : oracle_.WhyUndecided();
  }
  void Accept(const scenario::JetstreamStep& step) { Take(step, verdict::Answered{}); }
  std::string Check() { return Take(scenario::CheckReplicas{}, served_); }
  // These are the readings of node b at the second start.
  verdict::ReplicaReading& stream() { return served_.starts[1][2]; }
  verdict::ReplicaReading& consumer() { return served_.starts[1][3]; }

  scenario::Scenario scenario_ = OfThreeNodes();
  ReplicaOracle oracle_{scenario_};
  verdict::Replicas served_;
};

TEST_F(ReplicaOracleTest, FindsAGapDespiteEqualCounts) {
  EXPECT_EQ(Check(), "");
  stream().messages = {{1, "one", "S"}, {3, "three", "S"}, {4, "unanswered", "S"}};
  EXPECT_EQ(
      Check(),
      "messages lost on some nodes: on node b at start 2, S lacks the acknowledged messages 2");
}

TEST_F(ReplicaOracleTest, FindsALossOnWhichAllNodesAgree) {
  for (auto& reading : served_.starts[0]) reading.messages.clear();
  EXPECT_EQ(Check(),
            "messages lost on every node: at start 1, S lacks the acknowledged messages 1 to 3");
}

TEST_F(ReplicaOracleTest, FindsDuplicatedAndAlteredMessages) {
  stream().messages.push_back({4, "three", "S"});
  stream().messages[0].payload = "One";
  EXPECT_TRUE(Check().ends_with("altered or duplicated messages 1, 4"));
}

TEST_F(ReplicaOracleTest, AnUnansweredPublishIsOnAllNodesOrOnNone) {
  stream().messages.push_back({4, "unanswered", "S"});
  EXPECT_TRUE(Check().starts_with("diverged"));
  served_.starts[1][0].messages = served_.starts[1][4].messages = stream().messages;
  EXPECT_EQ(Check(), "");
}

TEST_F(ReplicaOracleTest, AKillMayUndoOnlyTheLatestAcknowledgements) {
  Accept(scenario::AckFetched{"S", "C", {2}});
  Take(scenario::Kill{});
  consumer().ack_floor = 2;
  EXPECT_EQ(Check(), "");
  consumer().ack_floor = 0;
  EXPECT_TRUE(Check().ends_with("resumes at message 1 instead of 2"));
  consumer().ack_floor = 3;
  EXPECT_TRUE(Check().ends_with("resumes at message 4 instead of 3"));
}

TEST_F(ReplicaOracleTest, OnlyADamagedNodeMayBeUnavailable) {
  scenario_.suite = verdict::Suite::kHardening;
  stream().error = "cannot be read";
  Take(scenario::Tamper{}, {}, "a");
  EXPECT_TRUE(Check().starts_with(kReplicaUnavailable));
  Take(scenario::Tamper{}, {}, "b");
  EXPECT_EQ(Check(), "");
  served_.starts[0][0].messages.pop_back();
  EXPECT_TRUE(Check().starts_with("messages lost"));
}

TEST_F(ReplicaOracleTest, AMissingReadingIsNoPass) {
  served_.starts[1].pop_back();
  EXPECT_EQ(Check(), "not all replicas were read");
}

TEST_F(ReplicaOracleTest, ARefusedWorkloadIsNoPass) {
  Take(scenario::Publish{"S", {"four"}}, verdict::Published{0, "no responders", {}});
  EXPECT_EQ(Check(), "a publish was refused: no responders");
  stream().messages.clear();
  EXPECT_TRUE(Check().starts_with("messages lost"));
}

TEST_F(ReplicaOracleTest, ALimitInTheArgumentsIsNoLoss) {
  scenario::Start start;
  start.settings.arguments = {"-mm", "2"};
  Take(start);
  stream().messages.erase(stream().messages.begin());
  EXPECT_TRUE(Check().starts_with("check_replicas does not support this step"));
}

TEST_F(ReplicaOracleTest, AMissingStartIsNoPass) {
  served_.starts.pop_back();
  EXPECT_EQ(Check(), "not all replicas were read");
}

TEST_F(ReplicaOracleTest, AnUnsupportedStepIsNoPassAndNoFailure) {
  Accept(scenario::Purge{"S"});
  stream().messages.clear();
  EXPECT_TRUE(Check().starts_with("check_replicas does not support"));
}

TEST_F(ReplicaOracleTest, AnUnconfirmedInterruptIsNoPass) {
  Take(scenario::Interrupt{}, {}, "a");
  EXPECT_TRUE(Take(scenario::Kill{}, {}, "b").starts_with("no kill follows"));
  EXPECT_EQ(Take(scenario::Kill{}, {}, "a"), "");
}

}  // namespace
}  // namespace atrest::judge
