// The boundaries to which a known release is held, and what stays open beside them.
#include <gmock/gmock.h>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::oracle {
namespace {

using testing::HasSubstr;

// A message of the fixture takes 35 bytes in a file, and 21 in memory.
class KnownServerTest : public testing::Test, public JetstreamModelFixture {
 protected:
  using Config = scenario::MakeStream;
  using Consumer = scenario::MakeConsumer;

  void TearDown() override { EXPECT_EQ(unexpected_, ""); }

  void Begin(KnownServer::Version version = {14, 5}, bool has_stock_records = true) {
    model_ = JetstreamModel({{"K", "the key"}}, stream_.replicas,
                            {version, has_stock_records, stream_.replicas > 1});
    Require(Start());
    Do(stream_);
  }
  // Which of the two outcomes the model allows.
  std::string Allowed(const scenario::Action& action, const verdict::Outcome& accepted,
                      const verdict::Outcome& refused) {
    const bool may_accept = Try([&] { return See(action, accepted); }).empty();
    const bool may_refuse = Try([&] { return See(action, refused); }).empty();
    return may_accept ? (may_refuse ? "either" : "accept") : (may_refuse ? "refuse" : "neither");
  }
  std::string Allowed(const scenario::JetstreamStep& step) {
    return Allowed(step, verdict::Answered{""}, verdict::Answered{kRefused});
  }
  std::string Takes(const std::string& subject, const std::string& payload,
                    const MessageHeaders& headers = {}) {
    scenario::Publish publish{subject, {payload}};
    publish.headers = headers;
    return Allowed(publish, verdict::Published{1, ""}, verdict::Published{0, kRefused});
  }
  std::string Fetch(const Sequences& sequences) {
    return See(scenario::Fetch{"S", "c"}, verdict::Read{Published(sequences), ""});
  }
};

TEST_F(KnownServerTest, TheLimitOnBytesIsExactInFilesAndInMemory) {
  for (const bool memory : {false, true}) {
    stream_.memory = memory;
    stream_.max_bytes = memory ? 42 : 70;
    Begin();
    Store({1, 2, 3});
    EXPECT_EQ(TryRead({2, 3}), "");
    EXPECT_THAT(TryRead({3}), HasSubstr("acked and lost: S:2"));
    --stream_.max_bytes;
    Update();
    EXPECT_THAT(TryRead({2, 3}), HasSubstr("limit on bytes"));
  }
}

TEST_F(KnownServerTest, AFullStreamTakesWhatFitsOrReplacesAnEqualRecord) {
  stream_.discard = Config::Discard::kNew;
  stream_.max_bytes = 70;
  stream_.max_messages_per_subject = 1;
  Begin();
  Store({1});
  EXPECT_EQ(Takes("s.b", "123"), "refuse");
  EXPECT_EQ(Takes("s.b", "12"), "accept");
  EXPECT_THAT(findings_.front().message, HasSubstr("although it fits exactly"));
  Store({2}, "s.b");
  EXPECT_EQ(Takes("s.a", "123"), "refuse");
  EXPECT_EQ(Takes("s.a", "12"), "accept");
  EXPECT_THAT(findings_.front().message, HasSubstr("although it fits exactly"));
  EXPECT_EQ(Takes("s.a", "1"), "accept");
  EXPECT_THAT(findings_.front().message, HasSubstr("is refused: ")) << "no known defect says so";
  Begin({14, 5}, /*has_stock_records=*/false);
  Store({1});
  EXPECT_EQ(Takes("s.b", "12"), "either");
}

TEST_F(KnownServerTest, ALeaderMayCountOnlyItsLatestMessageTwiceAndIgnoreAReplacement) {
  stream_.discard = Config::Discard::kNew;
  stream_.max_messages = stream_.replicas = 3;
  stream_.max_messages_per_subject = 1;
  for (const int minor : {11, 12}) {
    const std::string of_leader = minor == 11 ? "accept" : "either";
    Begin({minor, 0});
    Store({1});
    EXPECT_EQ(Takes("s.b", ""), "accept");
    Store({2}, "s.b");
    EXPECT_EQ(Takes("s.c", ""), of_leader);
    Wait(StepClock::kFlushMs);
    EXPECT_EQ(Takes("s.c", ""), "accept");
    Store({3}, "s.c");
    EXPECT_EQ(Takes("s.a", ""), of_leader);
    EXPECT_EQ(Takes("s.d", ""), "refuse");
  }
}

TEST_F(KnownServerTest, ARuleIsOpenBeforeTheReleaseThatChangedIt) {
  stream_.discard = Config::Discard::kNewPerSubject;
  stream_.max_messages_per_subject = 1;
  stream_.allow_rollup = true;
  for (const int minor : {12, 14}) {
    Begin({minor, 1});
    Store({1});
    EXPECT_EQ(Takes("s.a", "", {{"Nats-Rollup", "sub"}}), minor == 12 ? "either" : "accept");
  }
}

TEST_F(KnownServerTest, HeadersDecideExactly) {
  Begin();
  Store({1}, "s.a", {{"Nats-Msg-Id", "one"}});
  const std::string of_subject = "Nats-Expected-Last-Subject-Sequence";
  const std::vector<MessageHeaders> wrong = {{{"Nats-Expected-Last-Sequence", "0"}},
                                             {{of_subject, "0"}, {of_subject + "-Subject", "s.*"}},
                                             {{of_subject + "-Subject", "s.a"}},
                                             {{"Nats-Expected-Last-Msg-Id", "two"}},
                                             {{"Nats-TTL", "1h"}},
                                             {{"Nats-Incr", "+1"}},
                                             {{"Nats-Schedule", "@at 2099-01-01T00:00:00Z"}}};
  for (const MessageHeaders& headers : wrong)
    EXPECT_EQ(Takes("s.b", "", headers), "refuse") << headers.begin()->first;
  EXPECT_EQ(Takes("s.b", "", {{of_subject, "1"}, {of_subject + "-Subject", "s.*"}}), "accept");
  EXPECT_EQ(Takes("s.b", "", {{"Nats-Expected-Last-Msg-Id", "one"}}), "accept");
  stream_.max_message_size = 19;
  Update();
  EXPECT_EQ(Takes("s.b", "1", {{"A", "b"}}), "accept");
  EXPECT_EQ(Takes("s.b", "12", {{"A", "b"}}), "refuse");
}

TEST_F(KnownServerTest, AnIdOutlastsItsMessageUntilARestart) {
  scenario::Publish again{"s.a", {"again"}};
  again.headers = {{"Nats-Msg-Id", "one"}};
  Begin();
  Store({1}, "s.a", again.headers);
  EXPECT_THAT(See(again, verdict::Published{1, "", {7}, 1}), HasSubstr("acknowledged as S:7"));
  Do(scenario::RemoveMessages{"S", {1}});
  EXPECT_EQ(Allowed(scenario::RemoveMessages{"S", {1}}), "refuse");
  EXPECT_THAT(Try([&] { return Publish({2}, "s.a", again.headers); }), HasSubstr("a duplicate"));
  Restart();
  EXPECT_EQ(Takes("s.b", "", {{"Nats-Expected-Last-Msg-Id", "one"}}), "either");
  EXPECT_EQ(Publish({2}, "s.a", again.headers), "");
}

TEST_F(KnownServerTest, ABatchThatIsAllowedAndFitsIsTaken) {
  stream_.discard = Config::Discard::kNew;
  stream_.max_messages = 2;
  Begin();
  const auto allowed = [&](size_t count) {
    scenario::Publish batch{"s.a", std::vector<std::string>(count, "m")};
    batch.batch = scenario::Publish::Batch::kCommit;
    return Allowed(batch, verdict::Published{count, ""}, verdict::Published{0, kRefused});
  };
  EXPECT_EQ(allowed(2), "refuse");
  stream_.allow_atomic = true;
  Update();
  EXPECT_EQ(allowed(2), "accept");
  EXPECT_EQ(allowed(3), "refuse");
}

TEST_F(KnownServerTest, LowerLimitsAndAPurgeBeyondTheEndHaveOneResult) {
  Begin();
  Store({1});
  Store({2}, "s.b");
  Store({3, 4}, "s.c");
  stream_.max_messages = 3;
  stream_.max_messages_per_subject = 1;
  Update();
  EXPECT_THAT(TryRead({1, 2, 4}), HasSubstr("removed and back: S:1"));
  stream_.max_messages = 1;
  stream_.discard = Config::Discard::kNew;
  Update();
  EXPECT_THAT(TryRead({4}), HasSubstr("acked and lost: S:2"));
  Do(scenario::Purge{.stream = "S", .before = 10});
  Store({11});
  EXPECT_THAT(Stop(), HasSubstr("after 9, a message is acknowledged as 11"));
}

TEST_F(KnownServerTest, ConfigurationsAndConsumersAreAcceptedOrRefused) {
  Begin();
  EXPECT_EQ(Allowed(Config{.stream = "T", .max_age_ms = 99}), "refuse");
  EXPECT_EQ(Allowed(Config{.stream = "T", .max_age_ms = 100}), "accept");
  Do(Consumer{"S", "c"});
  EXPECT_EQ(Allowed(Consumer{"S", "c", 60}), "accept");
  EXPECT_EQ(Allowed(Consumer{.stream = "S", .consumer = "c", .start_sequence = 2}), "refuse");
  stream_.retention = Config::Retention::kInterest;
  EXPECT_EQ(Allowed(scenario::UpdateStream{stream_}), "accept");
  stream_.retention = Config::Retention::kWorkQueue;
  EXPECT_EQ(Allowed(scenario::UpdateStream{stream_}), "refuse");
  Begin();
  Do(Consumer{"S", "c"});
  EXPECT_EQ(Allowed(Consumer{"S", "d"}), "refuse");
}

TEST_F(KnownServerTest, AConsumerKeepsItsStartAndMovesItsFloor) {
  Begin();
  Do(Consumer{.stream = "S", .consumer = "c", .start_sequence = 2});
  Store({1, 2, 3, 4});
  EXPECT_THAT(Try([&] { return Fetch({1, 2, 3, 4}); }), HasSubstr("starts after it"));
  for (const uint64_t sequence : Sequences{2, 3, 4}) {
    verdict::DeliveryNumbers& numbers = published_[sequence].numbers.emplace();
    numbers.consumer_sequence = sequence - 1;
    numbers.count = 1;
  }
  Require(Fetch({2, 3, 4}));
  Do(scenario::AckFetched{"S", "c", {3, 2}});
  verdict::StreamReading reading;
  reading.counters.first = 1;
  reading.counters.messages = reading.counters.last = 4;
  reading.consumers.emplace_back().name = "c";
  reading.consumers.back().ack_floor = 2;
  EXPECT_THAT(
      JetstreamStream(*model_.StreamNamed("S")).JudgeState(reading),
      testing::Contains(testing::Field(&Objection::text, HasSubstr("floor is 2, and must be 3"))));
}

TEST_F(KnownServerTest, AnInterestStreamHoldsExactlyWhatIsUnacknowledged) {
  stream_.retention = Config::Retention::kInterest;
  stream_.discard = Config::Discard::kNew;
  stream_.max_messages = 2;
  Begin();
  Do(Consumer{.stream = "S", .consumer = "c", .filters = {"s.a"}, .max_deliver = 1});
  Do(Consumer{.stream = "S", .consumer = "d", .filters = {"s.b"}});
  Store({1});
  Store({2}, "s.b");
  EXPECT_EQ(Takes("s.a", ""), "refuse");
  EXPECT_EQ(Takes("s.c", ""), "either");
  Do(scenario::RemoveConsumer{"S", "d"});
  Require(Fetch({1}));
  Restart();
  EXPECT_EQ(TryRead({1}), "");
  EXPECT_THAT(TryRead({}), HasSubstr("acked and lost: S:1"));
  EXPECT_THAT(TryRead({1, 2}), HasSubstr("removed and back: S:2"));
}

TEST_F(KnownServerTest, ABugIsWrongInEachReleaseButTheCheckOfOneThatHasItIsNewer) {
  for (const int patch : {9, 10}) {
    Begin({12, patch});
    Store({1});
    Do(scenario::Purge{.stream = "S", .before = 1});
    EXPECT_THAT(TryRead({}), HasSubstr("acked and lost: S:1"));
    EXPECT_EQ(findings_.at(0).check,
              patch == 9 ? verdict::Check::kNarrowDoubts : verdict::Check::kExactRules);
    EXPECT_EQ(model_.Stored().at(0).messages.at(0).fate, StoredMessage::Fate::kUnknown);
    EXPECT_EQ(Read({1}), "");
    EXPECT_THAT(Read({}), HasSubstr("acked and lost: S:1"));
    EXPECT_EQ(findings_.at(0).check, verdict::Check::kStreams);
  }
}

TEST_F(KnownServerTest, ALossInDoubtIsReportedAtOnceOnlyBesideCertainHarm) {
  stream_.max_messages = 2;
  stream_.discard = Config::Discard::kNew;
  Begin({10, 29});
  Store({1});
  Store({2}, "s.b");
  Do(scenario::Purge{.stream = "S", .subject = "s.a", .before = 1});
  EXPECT_EQ(TryRead({}), R"(acked and lost: S:2, "m2" on s.b)");
  EXPECT_EQ(findings_.at(0).check, verdict::Check::kStreams);
  EXPECT_EQ(findings_.at(0).impacts.size(), 2U);
  EXPECT_THAT(Try([&] { return ReadOf("S", {Numbered(2, "s.b", 7)}); }),
              HasSubstr("acked and lost"));
  EXPECT_EQ(findings_.at(0).impacts.back().effect, verdict::Effect::kMessagesAltered);
  EXPECT_EQ(findings_.at(0).check, verdict::Check::kStreams);
  EXPECT_THAT(Publish({3}), HasSubstr("the stream is full"));
  EXPECT_EQ(findings_.at(0).check, verdict::Check::kNarrowDoubts);
}

}  // namespace
}  // namespace atrest::oracle
