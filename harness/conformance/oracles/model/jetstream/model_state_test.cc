// The model's judgement of reported numbers and of new messages, and the bounds of its doubt.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

// The stream holds 1, 2, 4 and 5. Its consumer has delivered 1 and 2, and 1 is acknowledged.
class JetstreamStateTest : public testing::Test, protected JetstreamModelFixture {
 protected:
  JetstreamStateTest() {
    stream_.allow_direct = true;
    Do(stream_);
    Store({1, 2, 3, 4, 5});
    Do(scenario::RemoveMessages{"S", {3}});
    Do(scenario::MakeConsumer{"S", "C"});
    Require(Fetch(1, {3, 0, 1, 1}));
    Require(Fetch(2, {2, 0, 1, 2}));
    Do(scenario::AckFetched{"S", "C", {1}});
    for (const uint64_t sequence : Sequences{1, 2, 4, 5})
      reading_.messages.push_back({sequence, "s.a", 35, "t" + std::to_string(sequence)});
  }
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }

  std::string Fetch(uint64_t sequence, verdict::DeliveryNumbers numbers) {
    Deliveries deliveries = Published({sequence});
    deliveries.front().numbers = numbers;
    return See(scenario::Fetch{"S", "C", 1}, verdict::Read{deliveries, ""});
  }
  // Returns the symptom of the first finding.
  std::string Check() {
    verdict::Observation seen{verdict::Answered{}, {}};
    seen.state = std::make_shared<verdict::ServerState>(verdict::ServerState{{reading_}});
    findings_ = model_.Observe(scenario::CheckState{}, seen);
    return findings_.empty() ? "" : findings_.front().symptom;
  }
  void Damage(const std::string& file) {
    Require(Stop());
    Require(See(scenario::Tamper{{scenario::RemoveFile{file}}}, verdict::Done{}));
    Require(Start());
  }

  verdict::StreamReading reading_{.stream = "S",
                                  .counters = {4, 140, 1, 5, 1, 1, "t1", "t5"},
                                  .consumer_count = 1,
                                  .consumers = {{.name = "C",
                                                 .delivered = 2,
                                                 .ack_floor = 1,
                                                 .consumer_sequence = 2,
                                                 .pending = 2,
                                                 .unacknowledged = 1}},
                                  .has_deleted = true,
                                  .deleted = {3},
                                  .is_whole = true,
                                  .subjects = {{"s.a", 4}},
                                  .has_all_subjects = true,
                                  .counts = {{{"s.*"}, 2, true, 3}}};
};

TEST_F(JetstreamStateTest, EachNumberIsJudgedInBothDirections) {
  EXPECT_EQ(Try([&] { return Check(); }), "");
  verdict::StreamCounters& stream = reading_.counters;
  verdict::ConsumerReading& consumer = reading_.consumers.front();
  size_t index = 0;
  for (uint64_t* number :
       {&stream.messages, &stream.bytes, &stream.first, &stream.last, &stream.deleted,
        &stream.subjects, &reading_.deleted.front(), &reading_.subjects["s.a"],
        &reading_.counts.front().count, &consumer.consumer_sequence, &consumer.pending,
        &consumer.unacknowledged, &consumer.redelivered}) {
    const uint64_t right = *number;
    for (const uint64_t wrong : {right - 1, right + 1}) {
      *number = wrong;
      Try([&] { return Check(); });
      ASSERT_FALSE(findings_.empty()) << "number " << index << " as " << wrong;
    }
    *number = right;
    ++index;
  }
}

TEST_F(JetstreamStateTest, AConsumerMayPassOverGapsButNotOverMessages) {
  verdict::ConsumerReading& consumer = reading_.consumers.front();
  consumer.delivered = 3;
  EXPECT_EQ(Check(), "");
  consumer.ack_floor = 2;
  EXPECT_EQ(Check(), "ack_floor");
  consumer.delivered = 4;
  consumer.pending = 1;
  EXPECT_EQ(Check(), "consumer_position");
}

TEST_F(JetstreamStateTest, CountersAloneShowWhatARestartHasChanged) {
  EXPECT_EQ(Check(), "");
  Restart();
  reading_.is_whole = false;
  ++reading_.counters.bytes;
  EXPECT_EQ(Check(), "byte_count");
  reading_.counters.first = 2;
  EXPECT_EQ(Check(), "acked and lost");
  EXPECT_EQ(findings_.front().impacts.front().sequences, Sequences{1});
}

TEST_F(JetstreamStateTest, TheNumbersOfADeliveryAreJudged) {
  EXPECT_NE(Try([&] { return Fetch(4, {2, 0, 1, 3}); }), "");
  EXPECT_NE(Try([&] { return Fetch(4, {1, 0, 2, 3}); }), "");
  EXPECT_NE(Try([&] { return Fetch(4, {1, 0, 1, 4}); }), "");
  Store({6});
  EXPECT_EQ(Fetch(4, {1, 0, 1, 3}), "");  // The consumer may not have heard of 6 yet.
}

TEST_F(JetstreamStateTest, ADirectBatchCountsWhatFollowsIt) {
  const auto batch = [&](uint64_t pending) {
    verdict::Read read{Published({1, 2}), "", verdict::DeliveryNumbers{pending, 2}};
    read.deliveries[0].numbers = {pending + 1, 0};
    read.deliveries[1].numbers = {pending, 1};
    return See(scenario::LookUp{.stream = "S", .max = 2, .direct = true}, read);
  };
  EXPECT_EQ(batch(2), "");
  EXPECT_NE(batch(3), "");
}

TEST_F(JetstreamStateTest, AKillExcusesOnlyRecentAcknowledgements) {
  Wait(StepClock::kStoredMs);
  Do(scenario::AckFetched{"S", "C", {2}});
  KillAndStart();
  EXPECT_EQ(Try([&] { return Fetch(2, {2, 0, 1, 3}); }), "");
  EXPECT_TRUE(Fetch(1, {3, 0, 1, 3}).starts_with("acked and handed out again"));
}

TEST_F(JetstreamStateTest, AFilteredSourceTakesOnlyItsOwnJobs) {
  Do(scenario::MakeStream{"Q", {"q.*"}, false, scenario::MakeStream::Retention::kWorkQueue});
  Store({1}, "q.kept");
  Store({2}, "q.copied");
  Do(scenario::MakeStream{.stream = "COPY", .sources = {{"Q", "q.copied"}}});
  EXPECT_EQ(ReadOf("Q", Published({1})), "");
  ASSERT_TRUE(ReadOf("Q", {}).starts_with("acked and lost"));
  EXPECT_TRUE(findings_.front().impacts.front().bounds.contains(Bound::kBeforeCopied));
}

TEST_F(JetstreamStateTest, DamageExcusesOnlyItsOwnStream) {
  Do(scenario::MakeStream{"T"});
  Damage("jetstream/$G/streams/T/meta.inf");
  EXPECT_EQ(See(scenario::Read{"T"}, verdict::Read{{}, "stream not found (10059)"}), "");
  EXPECT_TRUE(Read({1, 2, 4}).starts_with("acked and lost"));
}

class JetstreamNodeDamageTest : public testing::Test, protected JetstreamModelFixture {
 protected:
  JetstreamNodeDamageTest() : JetstreamModelFixture(3) {}
};

TEST_F(JetstreamNodeDamageTest, ExcusesOnlyItsOwnStream) {
  Do(stream_);
  Store({1, 2});
  Do(scenario::MakeStream{"T"});
  Require(Stop("a"));
  const scenario::Tamper damage{{scenario::RemoveFile{"jetstream/$G/streams/T/meta.inf"}}};
  Require(See(damage, verdict::Done{}, "a"));
  Require(Start("a"));
  EXPECT_EQ(unexpected_, "");
  EXPECT_EQ(See(scenario::Read{"T"}, verdict::Read{{}, "stream not found (10059)"}), "");
  EXPECT_TRUE(Read({1}).starts_with("acked and lost"));
}

TEST_F(JetstreamStateTest, ADamagedStreamThatTakesMessagesMustDeliverThem) {
  Damage("jetstream/$G/streams/S/msgs/1.blk");
  reading_.probes = {{.error = kRefused}, {.consumer = "C", .sequence = 6, .has_arrived = true}};
  EXPECT_EQ(Check(), "");
  reading_.probes.back().has_arrived = false;
  EXPECT_EQ(Check(), "does not deliver a new message");
  reading_.probes.back().sequence = 5;
  EXPECT_EQ(Check(), "reuses a sequence");
}

TEST_F(JetstreamStateTest, SettledReplicasAgree) {
  reading_.replicas = {{"C", "ack_floor", {{"a", 1}, {"b", 1}, {"c", 1}}}};
  EXPECT_EQ(Check(), "");
  reading_.replicas.front().by_node["c"] = 0;
  ASSERT_EQ(Check(), "replicas disagree");
  EXPECT_EQ(findings_.front().impacts.front().consumer, "C");
}

TEST_F(JetstreamStateTest, ACheckThatWasLeftOutIsReported) {
  reading_.unchecked = {"It was left out."};
  Check();
  ASSERT_EQ(findings_.size(), 1U);
  EXPECT_EQ(findings_.front().oracle, Oracle::kUnchecked);
}

TEST_F(JetstreamStateTest, AnIntactStreamMustTakeAndCopyMessages) {
  reading_.probes = {{.error = kRefused}};
  EXPECT_EQ(Check(), "refuses a new message");
  reading_.probes = {{.origin = "O", .sequence = 1}};
  EXPECT_EQ(Check(), "does not copy");
}

TEST_F(JetstreamStateTest, OnlyInheritedSettingsMayChange) {
  reading_.settings = {{"", {{"name", "S"}, {"max_msgs", "9"}}}, {"C", {{"ack_wait", "5"}}}};
  EXPECT_EQ(Check(), "");
  Restart();
  reading_.settings["C"]["inactive_threshold"] = "86400000000000";
  EXPECT_EQ(Try([&] { return Check(); }), "");
  reading_.settings["C"]["inactive_threshold"] = "120000000000";
  EXPECT_EQ(Check(), "has changed its setting inactive_threshold");
  reading_.settings[""].erase("max_msgs");
  ASSERT_EQ(Check(), "has changed its setting max_msgs");
}

TEST_F(JetstreamStateTest, ACopyThatWasSeenIsLostAndNotLate) {
  Do(scenario::MakeStream{.stream = "COPY", .mirror = scenario::StreamSource{"S"}});
  EXPECT_EQ(ReadOf("COPY", Published({1, 2, 4, 5})), "");
  Restart();
  ASSERT_TRUE(ReadOf("COPY", {}).starts_with("copied and lost"));
  EXPECT_EQ(HarmOf(findings_.front()), verdict::Harm::kLoss);
}

TEST_F(JetstreamStateTest, OneSmallDeletionEmptiesNoBlockAndOnlyDeliveriesAreUnacknowledged) {
  const auto bounds_of_read = [&](const Sequences& sequences) {
    TryRead(sequences);
    return findings_.at(0).impacts.front().bounds;
  };
  EXPECT_FALSE(bounds_of_read({1, 2, 3, 4, 5}).contains(Bound::kEmptiedBlock));
  EXPECT_TRUE(bounds_of_read({1, 4, 5}).contains(Bound::kUnacknowledged));
  EXPECT_FALSE(bounds_of_read({1, 5}).contains(Bound::kUnacknowledged));
}

}  // namespace
}  // namespace atrest::oracle
