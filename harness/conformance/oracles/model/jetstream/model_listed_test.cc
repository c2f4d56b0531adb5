// The model accepts an answer that the scenario lists, and goes on judging the later steps.
#include <gmock/gmock.h>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

using testing::IsEmpty;
using testing::StartsWith;

class ListedAnswerTest : public testing::Test, public JetstreamModelFixture {
 protected:
  ListedAnswerTest() {
    Do(stream_);
    Store({1, 2});
    Do(scenario::MakeConsumer{"S", "C"});
  }
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }

  std::vector<Finding> Listed(const scenario::Action& action, const verdict::Outcome& outcome,
                              ListedAnswer listed = ListedAnswer::kRefusal) {
    return model_.Observe(action, {outcome, {}}, "", listed);
  }
};

TEST_F(ListedAnswerTest, ARefusedRequestHasNoEffect) {
  const scenario::JetstreamStep steps[] = {
      scenario::MakeStream{"T", {"t"}},   scenario::UpdateStream{stream_},
      scenario::RemoveStream{"S"},        scenario::Purge{"S"},
      scenario::RemoveMessages{"S", {1}}, scenario::MakeConsumer{"S", "D"},
      scenario::RemoveConsumer{"S", "C"}, scenario::BackUpStream{"S", "copy"}};
  for (const scenario::JetstreamStep& step : steps) {
    EXPECT_NE(Try([&] { return Answer(step, kRefused); }), "");
    EXPECT_THAT(Listed(step, verdict::Answered{kRefused}), IsEmpty());
    EXPECT_EQ(TryRead({1, 2}), "");
    EXPECT_THAT(TryRead({2}), StartsWith("acked and lost: S:1"));
  }
  const scenario::JetstreamStep fetch = scenario::Fetch{"S", "C"};
  EXPECT_THAT(See(fetch, verdict::Read{{}, kRefused}), StartsWith("the consumer C of S is lost"));
}

TEST_F(ListedAnswerTest, TheMessagesBeforeARefusedOneAreOwed) {
  EXPECT_THAT(
      Listed(scenario::Publish{"s.a", {"m3", "refused"}}, verdict::Published{1, kRefused, {3}}),
      IsEmpty());
  published_[3] = Numbered(3);
  EXPECT_EQ(TryRead({1, 2, 3}), "");
  EXPECT_THAT(TryRead({1, 2}), StartsWith("acked and lost: S:3"));
  EXPECT_THAT(TryRead({2, 3}), StartsWith("acked and lost: S:1"));
}

TEST_F(ListedAnswerTest, WhatAListedReadLacksIsNoLongerOwed) {
  const std::vector<Finding> objections =
      Listed(scenario::Read{"S"}, verdict::Read{Published({2}), ""}, ListedAnswer::kDeliveries);
  ASSERT_EQ(objections.size(), 1U);
  EXPECT_EQ(objections.front().level, verdict::Level::kInfo);
  EXPECT_EQ(TryRead({2}), "");
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: S:2"));
}

TEST_F(ListedAnswerTest, ARecordAbove32MiBMayBeRefusedWithoutAList) {
  const scenario::Publish large{"s.a", {std::string(size_t{32} << 20, 'x')}};
  EXPECT_EQ(See(large, verdict::Published{0, kRefused}), "");
  EXPECT_THAT(TryRead({2}), StartsWith("acked and lost: S:1"));
}

}  // namespace
}  // namespace atrest::oracle
