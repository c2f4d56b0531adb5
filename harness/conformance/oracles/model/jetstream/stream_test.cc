// Headers, limits, expiry, purges and the other rules for what a stream holds.
#include <gmock/gmock.h>

#include <numeric>

#include "harness/conformance/oracles/model/jetstream/subjects.h"
#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class JetstreamStreamTest : public testing::Test, public JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }
};

TEST_F(JetstreamStreamTest, HeadersAreComparedByteForByte) {
  Do(stream_);
  Store({1}, "s.a", {{"Name", "value"}});
  const auto read_with = [&](const MessageHeaders& headers) {
    return Try([&] { return ReadOf("S", {{1, "m1", "s.a", false, headers}}); });
  };
  EXPECT_EQ(read_with({{"Name", "value"}}), "");
  EXPECT_EQ(read_with({}), "not as published: S:1 has lost its header \"Name\"");
  EXPECT_EQ(findings_.front().check, verdict::Check::kStreamRules);
  EXPECT_THAT(read_with({{"Name", "Value"}}), HasSubstr("has \"Value\" in its header"));
  EXPECT_THAT(read_with({{"Name", "value"}, {"Nats-X", "1"}}), EndsWith("that nobody published"));
}

TEST_F(JetstreamStreamTest, HeadersOfTheServerStayAsTheyWereFirstSeen) {
  stream_.allow_atomic = true;
  Do(stream_);
  scenario::Publish batch{"s.a", {"m1"}};
  batch.batch = scenario::Publish::Batch::kCommit;
  EXPECT_EQ(See(batch, verdict::Published{1, "", {1}}), "");
  EXPECT_EQ(ReadOf("S", {{1, "m1", "s.a", false, {{"Nats-Batch-Id", "7"}}}}), "");
  EXPECT_THAT(ReadOf("S", {Numbered(1)}), HasSubstr("has lost its header"));
}

TEST_F(JetstreamStreamTest, AnOpenBatchIsNeverStored) {
  stream_.allow_atomic = true;
  Do(stream_);
  scenario::Publish batch{"s.a", {"m1", "m2"}};
  batch.batch = scenario::Publish::Batch::kOpen;
  EXPECT_EQ(See(batch, verdict::Published{}), "");
  KillAndStart();
  EXPECT_EQ(TryRead({}), "");
  EXPECT_THAT(ReadOf("S", {Numbered(1)}), StartsWith("published by nobody"));
}

TEST_F(JetstreamStreamTest, TheLimitsOnMessagesAreExact) {
  stream_.max_messages = 3;
  stream_.max_messages_per_subject = 2;
  Do(stream_);
  Store({1}, "s.b");
  Store({2, 3, 4});
  EXPECT_EQ(TryRead({1, 3, 4}), "");
  EXPECT_THAT(TryRead({1, 2, 3, 4}), EndsWith("(it is beyond the limit on messages per subject)"));
  Store({5}, "s.c");
  EXPECT_EQ(TryRead({3, 4, 5}), "");
  EXPECT_THAT(TryRead({4, 5}), StartsWith("acked and lost: S:3"));
  EXPECT_THAT(TryRead({1, 3, 4, 5}), EndsWith("(it is beyond the stream's limit on messages)"));
}

TEST_F(JetstreamStreamTest, TheLimitOnBytesAllowsForAnyOverheadOfARecord) {
  stream_.max_bytes = 80;  // A message takes between 21 and 69 bytes.
  Do(stream_);
  Store({1, 2, 3, 4, 5});
  EXPECT_EQ(TryRead({5}), "");
  EXPECT_EQ(TryRead({3, 4, 5}), "");
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: S:5"));
  EXPECT_THAT(TryRead({2, 3, 4, 5}), EndsWith("(it is beyond the stream's limit on bytes)"));
}

TEST_F(JetstreamStreamTest, AFullStreamThatDiscardsNewMessagesMustRefuseThem) {
  stream_.max_messages = 2;
  stream_.discard = scenario::MakeStream::Discard::kNew;
  Do(stream_);
  EXPECT_THAT(Try([&] { return Refuse(); }), StartsWith("a message for S is refused"));
  Store({1, 2});
  EXPECT_EQ(Refuse(), "");
  EXPECT_EQ(Read({1, 2}), "");
  EXPECT_THAT(Publish({3}), EndsWith("although the stream is full and discards new messages"));
}

TEST_F(JetstreamStreamTest, OtherReasonsToRefuseAMessage) {
  stream_.max_messages_per_subject = 1;
  stream_.discard = scenario::MakeStream::Discard::kNewPerSubject;
  Do(stream_);
  Store({1});
  const auto accept = [&](const std::string& subject, const MessageHeaders& headers) {
    EXPECT_EQ(Refuse(subject, headers), "");
    return Try([&] { return Publish({2}, subject, headers); });
  };
  EXPECT_THAT(accept("s.a", {}), HasSubstr("its subject is full"));
  EXPECT_THAT(accept("s.b", {{"Nats-Rollup", "sub"}}), EndsWith("allows no rollups"));
  EXPECT_THAT(accept("s.b", {{"Nats-Expected-Last-Sequence", "7"}}), HasSubstr("another last"));
  EXPECT_NE(Try([&] { return Refuse("s.b", {{"Nats-Expected-Last-Sequence", "1"}}); }), "");
  stream_.max_message_size = 1;
  Update();
  EXPECT_THAT(accept("s.b", {}), HasSubstr("it is larger than the stream allows"));
  stream_.sealed = true;
  Update();
  EXPECT_THAT(accept("s.b", {}), EndsWith("the stream is sealed"));
  EXPECT_THAT(Answer(scenario::Purge{"S"}), HasSubstr("is purged although"));
}

TEST_F(JetstreamStreamTest, AShortLifetimeMayEndAtAnyTimeAndALongOneDoesNot) {
  stream_.allow_ttl = true;
  Do(stream_);
  Store({1}, "s.a", {{"Nats-TTL", "1s"}});
  Store({2}, "s.a", {{"Nats-TTL", "1h30m"}});
  EXPECT_EQ(TryRead({2}), "");
  EXPECT_EQ(Read({1, 2}), "");
  EXPECT_EQ(TryRead({2}), "") << "it may expire after it was seen";
  EXPECT_THAT(TryRead({1}), StartsWith("acked and lost: S:2"));
  EXPECT_THAT(Answer(scenario::AwaitStream{"S", 1}, "it stays at 2"),
              StartsWith("the stream S does not come to hold 1 messages"));
  Do(scenario::AwaitStream{"S", 1});
  EXPECT_THAT(Read({1, 2}), EndsWith("(it had expired)"));
}

TEST_F(JetstreamStreamTest, MessagesThatMayHaveExpiredStillObeyTheOtherLimits) {
  stream_.max_age_ms = 500;
  stream_.max_messages_per_subject = 1;
  Do(stream_);
  Store({1, 2});
  EXPECT_EQ(TryRead({}), "");
  EXPECT_THAT(TryRead({1, 2}), StartsWith("removed and back: S:1"));
  Wait(60'000);
  EXPECT_THAT(TryRead({2}), EndsWith("(it had expired)"));
}

TEST_F(JetstreamStreamTest, DuplicatesAreDroppedWithinTheWindow) {
  Do(stream_);
  const MessageHeaders id = {{"Nats-Msg-Id", "one"}};
  scenario::Publish again{"s.a", {"again"}};
  again.headers = id;
  const verdict::Published duplicate{1, "", {1}, 1};
  EXPECT_THAT(Try([&] { return See(again, duplicate); }), HasSubstr("none had its ID"));
  Store({1}, "s.a", id);
  Restart();
  EXPECT_EQ(See(again, duplicate), "");
  EXPECT_EQ(Read({1}), "");
  EXPECT_THAT(Try([&] { return Publish({2}, "s.a", id); }), StartsWith("a duplicate of S:1"));
  Wait(120'000);
  EXPECT_EQ(Publish({2}, "s.a", id), "");
}

TEST_F(JetstreamStreamTest, PurgesAndRollupsRemoveExactlyTheirMessages) {
  stream_.allow_rollup = true;
  Do(stream_);
  Store({1, 2, 3});
  Store({4, 5, 6}, "s.b");
  Do(scenario::Purge{"S", "", 0, 2});
  Do(scenario::Purge{"S", "s.b", 2});
  EXPECT_EQ(TryRead({2, 3, 5, 6}), "");
  EXPECT_EQ(TryRead({1, 2, 3, 5, 6}), "removed and back: S:1, \"m1\" on s.a");
  Store({7}, "s.a", {{"Nats-Rollup", "sub"}});
  EXPECT_EQ(TryRead({5, 6, 7}), "");
  EXPECT_THAT(TryRead({3, 5, 6, 7}), EndsWith("(a rollup had replaced it)"));
  Store({8}, "s.a", {{"Nats-Rollup", "all"}});
  EXPECT_EQ(TryRead({8}), "");
  EXPECT_THAT(Answer(scenario::RemoveMessages{"S", {8}}, kRefused), HasSubstr("cannot be deleted"));
}

TEST_F(JetstreamStreamTest, UpdatesApplyToStoredMessages) {
  Do(stream_);
  Store({1, 2, 3});
  stream_.max_messages = 1;
  stream_.subjects.emplace_back("t");
  EXPECT_THAT(Answer(scenario::UpdateStream{stream_}, kRefused), HasSubstr("cannot be updated"));
  Update();
  stream_.max_messages = 0;
  Update();
  Store({4}, "t");
  EXPECT_EQ(TryRead({3, 4}), "");
  EXPECT_THAT(TryRead({2, 3, 4}), StartsWith("removed and back: S:2"));
  stream_.memory = true;
  EXPECT_EQ(Answer(scenario::UpdateStream{stream_}, kRefused), "") << "storage cannot change";
}

TEST_F(JetstreamStreamTest, SequencesContinue) {
  stream_.first_sequence = 50;
  Do(stream_);
  Store({50});
  Do(scenario::Purge{"S"});
  Restart();
  Store({1});
  EXPECT_EQ(Stop(), "the sequences of S do not continue: after 50, a message is acknowledged as 1");
}

TEST_F(JetstreamStreamTest, CountersAddUp) {
  stream_.allow_counters = true;
  Do(stream_);
  scenario::Publish add{"s.a", {"", ""}};
  add.headers = {{"Nats-Incr", "+21"}};
  EXPECT_EQ(See(add, verdict::Published{2, "", {1, 2}}), "");
  const verdict::Delivery first{1, R"({"val":"21"})", "s.a"};
  EXPECT_EQ(Try([&] { return ReadOf("S", {first, {2, R"({"val":"42"})", "s.a"}}); }), "");
  EXPECT_THAT(ReadOf("S", {first, {2, first.payload, "s.a"}}), StartsWith("not as published: S:2"));
}

TEST_F(JetstreamStreamTest, AKillMayUndoWhatWasWrittenAsynchronously) {
  stream_.async_persist = true;
  Do(stream_);
  Store({1});
  Restart();
  Store({2, 3});
  KillAndStart();
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: S:1"));
  EXPECT_EQ(TryRead({1, 2, 3}), "");
  Store({2}, "s.b");
  EXPECT_EQ(Read({1, 2}), "");
}

TEST_F(JetstreamStreamTest, SubjectsAreMappedBeforeTheyAreStored) {
  stream_.transform = {"s.*", "t.{{wildcard(1)}}"};
  Do(stream_);
  Store({1});
  EXPECT_EQ(Try([&] { return ReadOf("S", {Numbered(1, "t.a")}); }), "");
  EXPECT_THAT(Read({1}), StartsWith("not as published"));
  EXPECT_EQ(MapSubject("a.*.*.>", "$2.b.{{ Wildcard(1) }}.>", "a.x.y.p.q"), "y.b.x.p.q");
  EXPECT_EQ(MapSubject("*", "{{partition(1000,1)}}", "a"), "220");
  EXPECT_EQ(MapSubject("*", "{{split(1,-)}}", "a-b"), std::nullopt);
}

TEST_F(JetstreamStreamTest, TheFilesMustRecordWhatClientsRemoved) {
  using Fate = StoredMessage::Fate;
  stream_.max_messages = 3;
  Do(stream_);
  Store({1, 2, 3, 4}, "s.a", {{"A", "b"}});
  Do(scenario::RemoveMessages{"S", {2}});
  Do(scenario::RemoveMessages{"S", {3}, true});
  EXPECT_EQ(Stop(), "");
  const std::vector<StoredMessage> messages = model_.Stored().at(0).messages;
  std::vector<Fate> fates;
  fates.reserve(messages.size());
  for (const StoredMessage& message : messages) fates.push_back(message.fate);
  EXPECT_THAT(fates,
              testing::ElementsAre(Fate::kUnknown, Fate::kDeleted, Fate::kErased, Fate::kStored));
  EXPECT_EQ(messages.back().header, "NATS/1.0\r\nA: b\r\n\r\n");
  EXPECT_TRUE(messages.back().is_encrypted);
}

// A model that walks through the stream for each message would take minutes.
TEST_F(JetstreamStreamTest, LongHistoriesAreJudged) {
  constexpr uint64_t kCount = 20'000;
  stream_.max_messages = kCount / 2;
  stream_.max_bytes = kCount * 100;
  stream_.max_age_ms = kDayMs;
  Do(stream_);
  Sequences sequences(kCount);
  std::iota(sequences.begin(), sequences.end(), 1);
  Store(sequences);
  sequences.erase(sequences.begin(), sequences.begin() + kCount / 2);
  EXPECT_EQ(Read(sequences), "");
  sequences.pop_back();
  EXPECT_THAT(Read(sequences), StartsWith("acked and lost: S:20000"));
}

}  // namespace
}  // namespace atrest::oracle
