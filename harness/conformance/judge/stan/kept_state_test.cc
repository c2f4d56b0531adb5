#include "harness/conformance/judge/stan/kept_state.h"

#include <gtest/gtest.h>

#include "harness/conformance/targets/inproc/nothing_driver.h"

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

}  // namespace
}  // namespace atrest::judge
