// The effects and the bounds that the model gives to the harm that it sees.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

class JetstreamImpactsTest : public testing::Test, protected JetstreamModelFixture {
 protected:
  using Effect = verdict::Effect;
  using Bounds = verdict::Bounds;

  // Two of the five messages fit into a block.
  JetstreamImpactsTest() {
    stream_.max_bytes = 120'000;
    Do(stream_);
    Store({1, 2, 3, 4, 5}, "s.a", {{"Padding", std::string(15'000, 'x')}});
  }
  ~JetstreamImpactsTest() override { EXPECT_EQ(unexpected_, ""); }

  std::vector<verdict::Impact> ImpactsOf(const Deliveries& deliveries) {
    Try([&] { return ReadOf("S", deliveries); });
    return findings_.at(0).impacts;
  }
  Bounds BoundsOf(const Sequences& read) { return ImpactsOf(Published(read)).at(0).bounds; }
};

TEST_F(JetstreamImpactsTest, ALargerLossHasFewerBounds) {
  EXPECT_EQ(BoundsOf({1, 2, 3, 4}), (Bounds{Bound::kOneMessage, Bound::kOneBlock, Bound::kNewest}));
  EXPECT_EQ(BoundsOf({3, 4, 5}), (Bounds{Bound::kOneBlock, Bound::kOldest, Bound::kNotNewest}));
  EXPECT_EQ(BoundsOf({4, 5}), (Bounds{Bound::kOldest, Bound::kNotNewest}));
  EXPECT_EQ(BoundsOf({1, 3, 5}), Bounds{Bound::kNotNewest});
  EXPECT_EQ(BoundsOf({2, 3, 4}), Bounds());
}

TEST_F(JetstreamImpactsTest, OneReadShowsALossAndEachKindOfReturn) {
  Do(scenario::Purge{.stream = "S", .before = 3});
  Do(scenario::RemoveMessages{"S", {4}});
  const auto impacts = ImpactsOf(Published({1, 2, 4, 5}));
  ASSERT_EQ(impacts.size(), 3U);
  EXPECT_EQ(impacts[0].effect, Effect::kMessagesLost);
  EXPECT_EQ(impacts[0].sequences, Sequences{3});
  EXPECT_EQ(impacts[1].effect, Effect::kMessagesBack);
  EXPECT_EQ(impacts[1].sequences, (Sequences{1, 2}));
  EXPECT_THAT(impacts[1].bounds, testing::IsSupersetOf({Bound::kPurged, Bound::kRemovedEarlier}));
  EXPECT_THAT(impacts[2].bounds, testing::IsSupersetOf({Bound::kDeleted, Bound::kOneMessage}));
  EXPECT_FALSE(impacts[2].bounds.contains(Bound::kRemovedEarlier));
}

TEST_F(JetstreamImpactsTest, OnlyAKnownPayloadCanBeRepeated) {
  Deliveries read = Published({1, 2, 3, 4, 5});
  read.push_back(Numbered(6, "s.a", 5));
  EXPECT_EQ(ImpactsOf(read).at(0).effect, Effect::kMessagesRepeated);
  EXPECT_EQ(ImpactsOf(read).at(0).bounds, Bounds{Bound::kOnce});
  read.push_back(Numbered(7, "s.a", 5));
  EXPECT_EQ(ImpactsOf(read).at(0).bounds, Bounds());
  read.push_back(Numbered(8));
  EXPECT_EQ(ImpactsOf(read).at(0).effect, Effect::kMessagesAltered);
}

TEST_F(JetstreamImpactsTest, SupersededMessagesDisplaceOnlyWhatExceedsTheTotalLimit) {
  Do(scenario::RemoveStream{"S"});
  stream_.max_messages = 3;
  stream_.max_messages_per_subject = 1;
  Do(stream_);
  Store({1}, "s.a");
  Store({2}, "s.b");
  Store({3, 4}, "s.c");
  EXPECT_TRUE(BoundsOf({2, 4}).contains(Bound::kCrowdedOut));
  EXPECT_FALSE(BoundsOf({4}).contains(Bound::kCrowdedOut));
}

TEST_F(JetstreamImpactsTest, DeletedMessagesDisplaceOnlyWhatExceedsTheTotalLimit) {
  Do(scenario::RemoveStream{"S"});
  stream_.max_messages = 3;
  Do(stream_);
  Store({1, 2, 3}, "s.a");
  Do(scenario::RemoveMessages{"S", {3}});
  Store({4}, "s.a");
  EXPECT_TRUE(BoundsOf({2, 3, 4}).contains(Bound::kCrowdedByDeleted));
  EXPECT_FALSE(BoundsOf({2, 3, 4}).contains(Bound::kCrowdedOut));
  EXPECT_FALSE(BoundsOf({3, 4}).contains(Bound::kCrowdedByDeleted));
}

TEST_F(JetstreamImpactsTest, DeletedMessagesDisplaceOnlyWhatExceedsTheLimitOfTheirSubject) {
  Do(scenario::RemoveStream{"S"});
  stream_.max_messages_per_subject = 3;
  Do(stream_);
  Store({1}, "s.b");
  Store({2, 3, 4}, "s.a");
  Do(scenario::RemoveMessages{"S", {4}});
  Store({5}, "s.a");
  EXPECT_TRUE(BoundsOf({1, 3, 5}).contains(Bound::kCrowdedInSubject));
  EXPECT_FALSE(BoundsOf({1, 5}).contains(Bound::kCrowdedInSubject));
  EXPECT_FALSE(BoundsOf({3, 5}).contains(Bound::kCrowdedInSubject));
}

TEST_F(JetstreamImpactsTest, AFormerLimitExplainsOnlyWhatItWouldRemove) {
  Do(scenario::RemoveStream{"S"});
  stream_.max_messages = 3;
  stream_.max_messages_per_subject = 1;
  Do(stream_);
  stream_.max_messages = stream_.max_messages_per_subject = 0;
  Do(scenario::UpdateStream{stream_});
  Store({1}, "s.a");
  Store({2}, "s.b");
  Store({3, 4}, "s.c");
  EXPECT_TRUE(BoundsOf({2, 4}).contains(Bound::kOverFormerLimit));
  EXPECT_FALSE(BoundsOf({3, 4}).contains(Bound::kOverFormerLimit));
  EXPECT_FALSE(BoundsOf({2, 3}).contains(Bound::kOverFormerLimit));
}

}  // namespace
}  // namespace atrest::oracle
