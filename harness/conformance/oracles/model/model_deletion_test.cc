// What both models accept of a channel that may have been deleted for inactivity.
#include <gtest/gtest.h>

#include "harness/conformance/oracles/model/ideal.h"
#include "harness/conformance/oracles/model/model.h"
#include "harness/scenario/sketch.h"

namespace atrest::oracle {
namespace {

using Deliveries = std::vector<std::pair<uint64_t, std::string>>;

// Each step returns the message of the first finding of either model, or "ok".
class ModelDeletionTest : public testing::Test {
 protected:
  static constexpr int64_t kHourMs = 3'600'000;

  void Start(std::optional<int64_t> inactivity_ms, const std::string& cipher = "AES") {
    scenario::Settings settings = scenario::Encrypted("k", cipher);
    settings.max_inactivity_ms = inactivity_ms;
    EXPECT_EQ(Observe(scenario::Start{settings}, verdict::Started{true, ""}), "ok");
  }
  void Stop() { EXPECT_EQ(Observe(scenario::Stop{}, verdict::Done{}), "ok"); }
  void Wait(int64_t ms) { EXPECT_EQ(Observe(scenario::Wait{ms}, verdict::Done{}), "ok"); }
  void Publish(const std::vector<std::string>& payloads) {
    EXPECT_EQ(Observe(scenario::Publish{"foo", payloads}, verdict::Published{payloads.size(), ""}),
              "ok");
  }
  static verdict::Read Delivered(const Deliveries& deliveries) {
    verdict::Read seen;
    for (const auto& [sequence, payload] : deliveries)
      seen.deliveries.push_back({sequence, payload, "foo", false});
    return seen;
  }
  std::string Read(const Deliveries& deliveries) {
    return Observe(scenario::Read{"foo"}, Delivered(deliveries));
  }
  std::string Inspect(const Deliveries& records, const std::string& cipher) {
    verdict::Disk disk;
    for (const auto& [sequence, payload] : records) {
      disk.messages.push_back(
          {"foo", sequence, "foo", payload.size() + 29, cipher, "twelve bytes", {"k"}, payload});
    }
    return Observe(scenario::Inspect{{"k"}, {}}, disk);
  }
  std::string Observe(const scenario::Action& action, const verdict::Outcome& outcome) {
    std::vector<Finding> findings = model_.Observe(action, {outcome, {}});
    for (Finding& finding : ideal_.Observe(action, {outcome, {}}))
      findings.push_back(std::move(finding));
    return findings.empty() ? "ok" : findings.front().message;
  }

  Model model_{{{"k", "the key"}}};
  Ideal ideal_{{{"k", "the key"}}};
};

TEST_F(ModelDeletionTest, ARecreatedChannelBeginsWithOne) {
  Start(1000);
  Publish({"a", "b", "c"});
  Wait(5000);
  Publish({"d", "e"});
  EXPECT_EQ(Read({{1, "d"}, {2, "e"}}), "ok");
  EXPECT_NE(Read({{1, "a"}}), "ok") << "a deleted message must not return";
}

TEST_F(ModelDeletionTest, AShortLimitMayPassWithinOneStep) {
  Start(1);
  Publish({"a", "b", "c"});
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}, {3, "c"}}), "ok");
  Publish({"d", "e"});
  EXPECT_EQ(Read({{1, "e"}}), "ok");
}

TEST_F(ModelDeletionTest, ASubscriptionShowsTheDeletionToo) {
  Start(1000);
  Publish({"a"});
  Publish({"b"});
  scenario::Subscribe subscribe;
  subscribe.name = "s";
  subscribe.channel = "foo";
  EXPECT_EQ(Observe(scenario::ClientStep(subscribe), verdict::Answered{}), "ok");
  EXPECT_EQ(Observe(scenario::ClientStep(scenario::Receive{"s"}), Delivered({{1, "b"}})), "ok");
}

TEST_F(ModelDeletionTest, TheFilesShowTheDeletionToo) {
  Start(1000);
  Publish({"a"});
  Stop();
  Start(std::nullopt, "CHACHA");
  Publish({"b"});
  EXPECT_EQ(Inspect({{1, "b"}}, "CHACHA"), "ok");
  EXPECT_EQ(Inspect({{1, "b"}}, "AES"), "foo:1 must be sealed with CHACHA, but is with AES");
}

TEST_F(ModelDeletionTest, ADeletionExplainsNoWrongRecord) {
  Start(1000);
  Publish({"a"});
  EXPECT_EQ(Inspect({{1, "x"}}, "CHACHA"), "foo:1 must be sealed with AES, but is with CHACHA");
}

TEST_F(ModelDeletionTest, ADeletionExplainsNoGapOrOtherOrder) {
  for (const Deliveries& wrong : {Deliveries{{1, "b"}, {2, "d"}}, Deliveries{{1, "d"}, {2, "c"}},
                                  Deliveries{{2, "a"}}, Deliveries{{1, "x"}}}) {
    model_ = Model({{"k", "the key"}});
    Start(1000);
    Publish({"a", "b", "c", "d"});
    EXPECT_NE(Read(wrong), "ok") << wrong.front().second;
  }
}

TEST_F(ModelDeletionTest, EqualPayloadsLeaveTheDeletionOpen) {
  Start(1000);
  Publish({"a", "a", "a"});
  EXPECT_EQ(Read({{1, "a"}}), "ok");
  Publish({"b"});
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}}), "ok");
}

TEST_F(ModelDeletionTest, WhatFollowsWithoutTheLimitIsOwed) {
  Start(1000);
  Publish({"a"});
  Stop();
  Start(std::nullopt);
  Publish({"b", "c"});
  EXPECT_NE(Read({{1, "c"}}), "ok");
  EXPECT_EQ(Read({{1, "b"}}), "foo:2 must be delivered, but was not");
  EXPECT_EQ(Read({{1, "b"}, {2, "c"}}), "ok");
}

TEST_F(ModelDeletionTest, ALimitThatCannotHavePassedExplainsNothing) {
  Start(kHourMs);
  Publish({"a"});
  Publish({"b"});
  EXPECT_EQ(Read({{1, "b"}}), "foo:1 must be delivered as \"a\", but was delivered as \"b\"");
  Wait(kHourMs);
  Publish({"c"});
  EXPECT_EQ(Read({{1, "c"}}), "ok");
}

TEST_F(ModelDeletionTest, ADeletionAfterAnInterruptRenumbersWhatIsInDoubt) {
  Start(1000);
  Publish({"a"});
  Observe(scenario::Interrupt{}, verdict::Done{});
  Observe(scenario::Publish{"foo", {"b"}}, verdict::Published{0, "not acked"});
  Observe(scenario::Kill{}, verdict::Done{});
  Start(1000);
  Publish({"c"});
  EXPECT_EQ(Read({{1, "c"}}), "ok");
}

}  // namespace
}  // namespace atrest::oracle
