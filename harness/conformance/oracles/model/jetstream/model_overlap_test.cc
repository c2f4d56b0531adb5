#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

class ModelOverlapTest : public testing::Test, protected JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }

  // The messages are numbered by the sequences that they get.
  void AddPublisher(const Sequences& acknowledged, const Sequences& unanswered = {}) {
    scenario::Publish& publish = step_.publishers.emplace_back(scenario::Publish{"s.a", {}});
    auto& seen = seen_.publishers.emplace_back();
    for (const uint64_t sequence : acknowledged) seen.acks.push_back({sequence});
    for (const Sequences* part : {&acknowledged, &unanswered}) {
      for (const uint64_t sequence : *part)
        publish.payloads.push_back((published_[sequence] = Numbered(sequence)).payload);
    }
    seen.sent = publish.payloads.size();
    if (!unanswered.empty()) step_.kill_after = 1;
  }
  void AddRemover(const verdict::Overlapped::Remover& seen) {
    step_.removers.push_back({"S"});
    seen_.removers.push_back(seen);
  }
  std::string Overlap() { return See(step_, seen_); }
  std::string TryOverlap() {
    return Try([&] { return Overlap(); });
  }

  scenario::Overlap step_;
  verdict::Overlapped seen_;
};

TEST_F(ModelOverlapTest, GoesOnFromTheAcknowledgements) {
  Do(stream_);
  AddPublisher({1, 4});
  AddPublisher({2, 3});
  AddRemover({{{2, kRefused}}});
  EXPECT_NE(TryOverlap(), "");  // Nobody else has deleted it.
  AddRemover({{{2, ""}}});
  EXPECT_EQ(Overlap(), "");
  Store({5});
  EXPECT_EQ(TryRead({1, 3, 4, 5}), "");
  EXPECT_TRUE(TryRead({1, 4, 5}).starts_with("acked and lost: S:3"));
  EXPECT_TRUE(TryRead({1, 2, 3, 4, 5}).starts_with("removed and back: S:2"));
}

TEST_F(ModelOverlapTest, SequencesAreUniqueAndFollowEachConnection) {
  Do(stream_);
  AddPublisher({1, 3});
  AddPublisher({4, 2});
  EXPECT_TRUE(TryOverlap().starts_with("not in its connection's order"));
  seen_.publishers[1].acks = {{2}, {3}};
  EXPECT_TRUE(TryOverlap().starts_with("one sequence for two messages"));
  seen_.publishers[1].acks = {{2}, {0, kRefused}};
  EXPECT_TRUE(TryOverlap().starts_with("a message for S is refused"));
}

TEST_F(ModelOverlapTest, ADeleteMayOrMayNotHaveMadeRoom) {
  stream_.max_messages = 3;
  Do(stream_);
  AddPublisher({1, 2, 3, 4, 5});
  AddRemover({{{4, ""}}});
  EXPECT_EQ(Overlap(), "");
  EXPECT_EQ(TryRead({2, 3, 5}), "");
  EXPECT_EQ(TryRead({3, 5}), "");
  EXPECT_NE(TryRead({5}), "");
  EXPECT_NE(TryRead({1, 2, 3, 5}), "");
}

TEST_F(ModelOverlapTest, ADeleteMayPrecedeTheLimitThatWouldRemoveItsMessage) {
  // Only a known release is blamed for deleting a message that is gone.
  model_ = JetstreamModel({{"K", "the key"}}, 1, {.version = {14, 5}});
  Require(Start());
  stream_.max_messages = 3;
  Do(stream_);
  AddPublisher({1, 2, 3, 4, 5, 6});
  AddRemover({{{1, ""}}});
  EXPECT_EQ(Overlap(), "");
  EXPECT_EQ(TryRead({4, 5, 6}), "");
  EXPECT_TRUE(TryRead({1, 4, 5, 6}).starts_with("removed and back: S:1"));
}

TEST_F(ModelOverlapTest, AKillLeavesOnlyUnansweredRequestsOpen) {
  stream_.max_messages = 100;
  Do(stream_);
  AddPublisher({1}, {2});
  AddPublisher({3, 4}, {5});
  AddRemover({{}, 4});
  EXPECT_EQ(Overlap(), "");
  KillAndStart();
  EXPECT_EQ(TryRead({1, 2, 3, 4, 5}), "");
  EXPECT_EQ(TryRead({1, 2, 3}), "");
  EXPECT_TRUE(TryRead({1, 2, 4, 5}).starts_with("acked and lost: S:3"));
  published_[6] = Numbered(6);
  EXPECT_TRUE(TryRead({1, 2, 3, 6}).starts_with("published by nobody"));
  EXPECT_EQ(Read({1, 2, 3}), "");
  EXPECT_TRUE(TryRead({1, 3}).starts_with("acked and lost: S:2"));
}

TEST_F(ModelOverlapTest, AReaderMayMissOnlyWhatWasRemoved) {
  stream_.max_messages = 3;
  Do(stream_);
  Do(scenario::MakeConsumer{"S", "C"});
  AddPublisher({1, 2, 3, 4, 5});
  step_.readers = {{"S", "C"}};
  seen_.readers = {{Published({1, 3, 5}), ""}};
  EXPECT_TRUE(TryOverlap().starts_with("skipped by the consumer: S:4"));
  seen_.readers = {{{Numbered(1, "s.a", 2)}, ""}};
  EXPECT_TRUE(TryOverlap().starts_with("not as published"));
  seen_.readers = {{Published({1, 3, 4, 5}), ""}};
  EXPECT_EQ(Overlap(), "");
  EXPECT_TRUE(See(scenario::Fetch{"S", "C"}, verdict::Read{Published({5}), ""})
                  .starts_with("acked and handed out again"));
}

TEST_F(ModelOverlapTest, AReaderMaySkipADeletedMessage) {
  Do(stream_);
  Do(scenario::MakeConsumer{"S", "C"});
  AddPublisher({1, 2, 3});
  step_.readers = {{"S", "C"}};
  seen_.readers = {{Published({1, 3}), ""}};
  EXPECT_NE(TryOverlap(), "");
  AddRemover({{{2, ""}}});
  EXPECT_EQ(Overlap(), "");
}

TEST_F(ModelOverlapTest, FlowControlMayRefuseAMessage) {
  Do(stream_);
  AddPublisher({1, 2});
  seen_.publishers[0].acks[1] = {0, "too many requests (10167)"};
  EXPECT_EQ(Overlap(), "");
  EXPECT_EQ(TryRead({1}), "");
  EXPECT_NE(TryRead({}), "");
}

TEST_F(ModelOverlapTest, AKillAmongReadersLeavesOnlyDeliveredMessagesInDoubt) {
  model_ = JetstreamModel({{"K", "the key"}}, 1, {.version = {14, 5}});
  Require(Start());
  stream_.retention = scenario::MakeStream::Retention::kInterest;
  Do(stream_);
  Do(scenario::MakeConsumer{"S", "C"});
  AddPublisher({1, 2, 3}, {4});
  step_.readers = {{"S", "C"}};
  seen_.readers = {{Published({1}), ""}};
  EXPECT_EQ(Overlap(), "");
  KillAndStart();
  EXPECT_EQ(TryRead({1, 2, 3}), "");
  EXPECT_EQ(TryRead({2, 3}), "");
  EXPECT_TRUE(TryRead({3}).starts_with("acked and lost: S:2"));
  EXPECT_EQ(findings_.at(0).check, verdict::Check::kNarrowDoubts);
}

}  // namespace
}  // namespace atrest::oracle
