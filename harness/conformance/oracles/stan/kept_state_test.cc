#include "harness/conformance/oracles/stan/kept_state.h"

#include <gtest/gtest.h>

#include "harness/conformance/execute/targets/inproc/nothing_driver.h"
#include "reference/env/mem_file_system.h"

namespace atrest::judge {
namespace {

using Sequences = std::vector<uint64_t>;

// A channel has four messages, of which a durable subscription has acknowledged 1 and 3.
class KeptStateTest : public testing::TestWithParam<const char*> {
 protected:
  KeptStateTest() {
    scenario_.keys = {{"right", "one key"}, {"wrong", "another key"}};
    request_.client = request_.name = request_.durable = request_.channel = "d";
    request_.queue = GetParam();
    request_.from = scenario::From::kFirst;
    request_.manual_acks = true;
    Start("right");
    Do(scenario::Publish{"d", {"1", "2", "3", "4"}}, verdict::Published{4, ""});
    Resume({1, 2, 3, 4});
    Ask(scenario::Ack{"d", {1, 3}});
  }

  void Do(const scenario::Action& action, const verdict::Outcome& outcome = verdict::Done{}) {
    state_.Observe(0, {"", action}, {{outcome, {}}});
  }
  void Ask(const scenario::ClientStep& step) { Do(step, verdict::Answered{}); }
  void Start(const char* key, bool starts = true) {
    settings_.encrypt = true;
    settings_.key_variable = key;
    Do(scenario::Start{settings_}, verdict::Started{starts, ""});
  }
  void Restart(const char* key = "right", bool starts = true) {
    Do(scenario::Stop{});
    Start(key, starts);
  }
  static verdict::Read Delivered(const Sequences& sequences) {
    verdict::Read read;
    for (const uint64_t it : sequences) read.deliveries.push_back({it, std::to_string(it), "d"});
    return read;
  }
  void Resume(const Sequences& received) {
    Ask(scenario::Connect{"d"});
    Ask(request_);
    Do(scenario::ClientStep(scenario::Receive{"d"}), Delivered(received));
  }
  std::string Harm() const {
    const auto& harm = state_.harm();
    return harm ? harm->requirement + ": " + harm->symptom : "";
  }

  scenario::Scenario scenario_;
  driver::NothingDriver target_{nullptr, ""};
  KeptState state_{scenario_, target_};
  scenario::Settings settings_;
  scenario::Subscribe request_;
};

TEST_P(KeptStateTest, PendingMessagesMustReturn) {
  Restart();
  Resume({4, 2});
  EXPECT_EQ(Harm(), "");
  settings_.cipher = "CHACHA";
  Restart();
  Resume({4});
  EXPECT_EQ(Harm(), "D-13: skips");
}

TEST_P(KeptStateTest, OnlyAKillMayCostAcknowledgements) {
  Restart();
  Resume({2, 4});
  Ask(scenario::Ack{"d", {2}});
  Do(scenario::Kill{});
  Start("right");
  Resume({2, 4});
  EXPECT_EQ(Harm(), "");
  Resume({2, 3, 4});
  EXPECT_EQ(Harm(), "A-kept: has lost its position");
}

TEST_P(KeptStateTest, AFullWindowHoldsMessagesBack) {
  Restart();
  request_.max_in_flight = 1;
  Resume({2});
  EXPECT_EQ(Harm(), "");
  Resume({});
  EXPECT_EQ(Harm(), "A-kept: skips");
}

TEST_P(KeptStateTest, AnUnsubscribedDurableMustNotReturn) {
  Ask(scenario::Unsubscribe{"d"});
  Restart();
  Resume({2, 4});
  EXPECT_EQ(Harm(), "A-kept: skips");
}

TEST_P(KeptStateTest, OnlyAWrongKeyMayBeRefused) {
  Restart("wrong");
  Resume({});
  Restart("wrong", /*starts=*/false);
  EXPECT_EQ(Harm(), "");
  Start("right", /*starts=*/false);
  EXPECT_EQ(Harm(), "A-kept-after-wrong-key: no longer opens");
}

TEST_P(KeptStateTest, ADeletedChannelMustNotReturn) {
  settings_.max_inactivity_ms = 1;
  Restart();
  Do(scenario::Read{"d"}, Delivered({1, 2, 3, 4}));
  Do(scenario::Read{"d"}, Delivered({}));
  EXPECT_EQ(Harm(), "");
  Restart();
  Do(scenario::Read{"d"}, Delivered({1}));
  EXPECT_EQ(Harm(), "A-kept: its channel was deleted");
}

INSTANTIATE_TEST_SUITE_P(AloneAndInGroup, KeptStateTest, testing::Values("", "group"));

// A driver whose files are in memory, and which may have a format of its own.
class NodeFilesDriver : public driver::NothingDriver {
 public:
  explicit NodeFilesDriver(bool has_own_format)
      : NothingDriver(std::make_unique<env::MemFileSystem>(), "nodes"),
        has_own_format_(has_own_format) {}
  driver::TargetInfo Info() const override {
    driver::TargetInfo info = NothingDriver::Info();
    if (has_own_format_) info.capabilities = {"format:own"};
    return info;
  }

 private:
  bool has_own_format_;
};

// A cluster has four messages, and a durable queue acknowledges 1 and 3 of them.
class KeptStateSnapshotTest : public testing::TestWithParam<bool> {
 protected:
  KeptStateSnapshotTest() {
    request_.client = request_.name = request_.durable = request_.queue = request_.channel = "d";
    request_.from = scenario::From::kFirst;
    request_.manual_acks = true;
    Do(scenario::Start{}, verdict::Started{true, ""});
    Do(scenario::Publish{"d", {"1", "2", "3", "4"}}, verdict::Published{4, ""});
  }

  static scenario::Scenario OnCluster() {
    scenario::Scenario scenario;
    scenario.cluster.emplace();
    return scenario;
  }
  void Do(const scenario::Action& action, const verdict::Outcome& outcome = verdict::Done{}) {
    state_.Observe(0, {"", action}, {{outcome, {}}});
  }
  void Ask(const scenario::ClientStep& step) { Do(step, verdict::Answered{}); }
  // It happens during the next step.
  void TakeSnapshot() {
    const std::string folder = "nodes/b/raft/c/snapshots/1-" + std::to_string(++snapshots_);
    ASSERT_TRUE(target_.files().MakeDirectories(folder).ok());
  }
  void Receive(const Sequences& sequences, bool redelivered) {
    Ask(scenario::Connect{"d"});
    Ask(request_);
    verdict::Read read;
    for (const uint64_t it : sequences)
      read.deliveries.push_back({it, std::to_string(it), "d", redelivered});
    Do(scenario::ClientStep(scenario::Receive{"d"}), read);
  }
  void Ack(const Sequences& sequences) { Ask(scenario::Ack{"d", sequences}); }
  // Returns the symptom of the harm, if the subscription gets these messages after a restart.
  std::string AfterRestart(const Sequences& sequences, bool redelivered = true) {
    Ask(scenario::Disconnect{"d"});
    Do(scenario::Stop{});
    Do(scenario::Start{}, verdict::Started{true, ""});
    Receive(sequences, redelivered);
    return state_.harm() ? state_.harm()->symptom : "";
  }

  scenario::Scenario scenario_ = OnCluster();
  NodeFilesDriver target_{GetParam()};
  KeptState state_{scenario_, target_};
  scenario::Subscribe request_;
  int snapshots_ = 0;
};

TEST_P(KeptStateSnapshotTest, WhatASnapshotHasAsPendingMayBeRedelivered) {
  Receive({1, 2, 3, 4}, false);
  TakeSnapshot();
  Ack({1, 3});
  EXPECT_EQ(AfterRestart({1, 2, 3, 4}), "");
  EXPECT_EQ(AfterRestart({2, 4}), "") << "another node may know better";
  request_.max_in_flight = 1;
  EXPECT_EQ(AfterRestart({1}), "") << "it takes a place in the window";
}

TEST_P(KeptStateSnapshotTest, ASnapshotDuringTheSubscriptionCountsToo) {
  Ask(scenario::Connect{"d"});
  TakeSnapshot();
  Ask(request_);
  Ack({1, 3});
  EXPECT_EQ(AfterRestart({1, 2, 3, 4}), "");
}

TEST_P(KeptStateSnapshotTest, ASnapshotExplainsNoLostPosition) {
  Receive({1, 2, 3, 4}, false);
  TakeSnapshot();
  Ack({1, 3});
  EXPECT_EQ(AfterRestart({1, 2, 3, 4}, /*redelivered=*/false), "has lost its position");
}

TEST_P(KeptStateSnapshotTest, ASnapshotExplainsNoLostMessage) {
  Receive({1, 2, 3, 4}, false);
  TakeSnapshot();
  Ack({1, 3});
  EXPECT_EQ(AfterRestart({1, 3, 4}), "skips");
}

TEST_P(KeptStateSnapshotTest, AnEarlierOrLaterSnapshotExplainsNothing) {
  TakeSnapshot();
  Do(scenario::Wait{1});
  Receive({1, 2, 3, 4}, false);
  Ack({1});
  TakeSnapshot();
  Ack({3});
  EXPECT_EQ(AfterRestart({2, 3, 4}), "");
  EXPECT_EQ(AfterRestart({1, 2, 4}), "has lost its position");
}

INSTANTIATE_TEST_SUITE_P(KnownAndOpaqueFormat, KeptStateSnapshotTest, testing::Bool());

}  // namespace
}  // namespace atrest::judge
