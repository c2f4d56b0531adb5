#include "harness/conformance/oracles/stan/overlap_order.h"

#include <gtest/gtest.h>

#include <string>
#include <variant>

#include "harness/conformance/oracles/model/model.h"

namespace atrest::judge {
namespace {

// One connection publishes "a" and "b", and another "x" and "y".
class OverlapOrderTest : public testing::Test {
 protected:
  // Each letter is a message, and each space is a sequence without one.
  static verdict::Read Shown(const std::string& letters) {
    verdict::Read read;
    for (size_t i = 0; i < letters.size(); ++i) {
      if (letters[i] != ' ') read.deliveries.push_back({i + 1, {letters[i]}, "foo"});
    }
    return read;
  }

  // The first finding, of the order or of the model, if a read after a restart shows these.
  std::string Judged(const std::string& letters) {
    order_ = {};
    oracle::Model model({}, "amd64");
    std::string first;
    const auto follow = [&](const scenario::Action& action, const verdict::Outcome& outcome) {
      auto released =
          order_.Follow({0, action, {outcome, {}}}, std::holds_alternative<verdict::Read>(outcome));
      for (const OverlapOrder::Step& step : released.steps) {
        for (const auto& one : model.Observe(step.action, step.seen))
          released.findings.push_back(one);
      }
      if (first.empty() && !released.findings.empty()) first = released.findings.front().message;
    };
    follow(start_, verdict::Started{true, ""});
    follow(step_, seen_);
    follow(scenario::Kill{}, verdict::Done{});
    follow(start_, verdict::Started{true, ""});
    follow(read_, Shown(letters));
    return first;
  }

  OverlapOrder order_;
  scenario::Start start_;
  scenario::Read read_{"foo"};
  scenario::Overlap step_{{{"foo", {"a", "b"}}, {"foo", {"x", "y"}}}};
  verdict::Overlapped seen_{{{2, {{}, {}}}, {2, {{}, {}}}}};
};

TEST_F(OverlapOrderTest, OnlyAMergeOfTheConnectionsPasses) {
  for (const char* right : {"abxy", "axby", "xaby", "xyab"}) {
    EXPECT_EQ(Judged(right), "") << right;
    EXPECT_FALSE(order_.has_missed());
  }
  for (const char* wrong : {"", "axb", " xby", "axbyy", "axbq", "axb y"})
    EXPECT_NE(Judged(wrong), "") << wrong;
  EXPECT_EQ(Judged("ax y"), "foo:3 must be delivered, but was not");
  EXPECT_TRUE(Judged("bxay").starts_with("not in its connection's order: foo:1"));
}

TEST_F(OverlapOrderTest, AKillLeavesOnlyUnansweredMessagesOpen) {
  step_.kill_after = 3;
  seen_.publishers[0].acks.pop_back();
  for (const char* right : {"xay", "xaby", "xyab"}) EXPECT_EQ(Judged(right), "") << right;
  for (const char* wrong : {"xab", "xy", "xayq"}) EXPECT_NE(Judged(wrong), "") << wrong;
}

TEST_F(OverlapOrderTest, ALimitRemovesOnlyTheOldest) {
  start_.settings.max_messages = 2;
  for (const char* right : {"  by", "  ab"}) EXPECT_EQ(Judged(right), "") << right;
  for (const char* wrong : {"   y", "  ax"}) EXPECT_NE(Judged(wrong), "") << wrong;
}

TEST_F(OverlapOrderTest, AReaderGetsWhatIsStored) {
  step_.readers = {{"foo"}};
  seen_.readers = {Shown("axby")};
  EXPECT_EQ(Judged("axby"), "");
  EXPECT_TRUE(Judged("xaby").starts_with("delivered otherwise than stored"));
  seen_.readers = {Shown("axb")};
  EXPECT_TRUE(Judged("axby").starts_with("not delivered to a reader: foo:4"));
}

TEST_F(OverlapOrderTest, AnUnansweredMessageThatReturnsHasDisplacedWhatAReaderGot) {
  const auto finding_for = [&](const std::string& stored) {
    order_ = {};
    scenario::Overlap killed{{{"foo", {"a", "b"}}}};
    killed.kill_after = 1;
    order_.Follow({0, killed, {verdict::Overlapped{{{2, {{}}}}}, {}}}, false);
    order_.Follow({1, read_, {Shown("a"), {}}}, false);
    scenario::Overlap later{{{"foo", {"x", "y"}}}};
    later.readers = {{"foo"}};
    verdict::Overlapped seen{{{2, {{}, {}}}}};
    seen.readers = {Shown(" xy")};
    order_.Follow({2, later, {seen, {}}}, false);
    return order_.Follow({3, read_, {Shown(stored), {}}}, true).findings.at(0);
  };
  const verdict::Finding displaced = finding_for("aby");
  EXPECT_EQ(displaced.requirement, "H-sequence-once");
  ASSERT_EQ(displaced.impacts.size(), 1U);
  EXPECT_EQ(displaced.impacts[0].bounds, verdict::Bounds{verdict::Bound::kDisplaced});
  EXPECT_TRUE(finding_for("aqy").message.starts_with("delivered otherwise than stored"));
}

TEST_F(OverlapOrderTest, APartOfTheChannelDecidesNothing) {
  read_.max = 2;
  EXPECT_EQ(Judged("xa"), "");
  EXPECT_TRUE(order_.has_missed());
}

}  // namespace
}  // namespace atrest::judge
