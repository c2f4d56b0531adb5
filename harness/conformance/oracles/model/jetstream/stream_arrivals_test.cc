// Mirrors, sources, republished and scheduled messages, and delete markers.
#include <gmock/gmock.h>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"

namespace atrest::oracle {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class JetstreamArrivalsTest : public testing::Test, public JetstreamModelFixture {
 protected:
  void TearDown() override { EXPECT_EQ(unexpected_, ""); }
  std::string TryCopy(const Deliveries& deliveries) {
    return Try([&] { return ReadOf("M", deliveries); });
  }
  void CatchUp() { Do(scenario::AwaitStream{"M"}); }

  scenario::MakeStream copy_{"M"};
};

TEST_F(JetstreamArrivalsTest, AMirrorHasEverythingOnceItHasCaughtUp) {
  Do(stream_);
  Store({1, 2});
  Do(scenario::RemoveMessages{"S", {1}});
  copy_.mirror = {"S", "s.a"};
  Do(copy_);
  Store({3}, "s.b");
  Store({4, 5});
  Do(scenario::RemoveMessages{"S", {4}});
  EXPECT_EQ(TryCopy({}), "");
  EXPECT_EQ(TryCopy(Published({2})), "");
  CatchUp();
  EXPECT_EQ(TryCopy(Published({2, 5})), "");
  EXPECT_EQ(TryCopy(Published({2, 4, 5})), "") << "it may have been copied before its deletion";
  EXPECT_THAT(TryCopy(Published({5})), StartsWith("copied and lost: M:2"));
  EXPECT_THAT(TryCopy(Published({1, 2, 5})), StartsWith("published by nobody: M:1"));
  EXPECT_THAT(TryCopy(Published({2, 3, 5})), StartsWith("published by nobody: M:3"));
}

TEST_F(JetstreamArrivalsTest, AMirrorMustCatchUpAndHasLimitsOfItsOwn) {
  Do(stream_);
  copy_.mirror = {"S"};
  copy_.max_messages = 2;
  Do(copy_);
  Store({1, 2, 3});
  EXPECT_EQ(Try([&] { return Answer(scenario::AwaitStream{"M"}, "stuck"); }),
            "the stream M does not catch up with its origins: stuck");
  CatchUp();
  EXPECT_THAT(TryCopy(Published({1, 2, 3})), StartsWith("removed and back: M:1"));
  Store({4});
  EXPECT_EQ(TryCopy(Published({2, 3})), "");
  EXPECT_EQ(TryCopy(Published({3, 4})), "");
  EXPECT_NE(TryCopy(Published({4})), "");
}

TEST_F(JetstreamArrivalsTest, AMirrorThatWasOpenedBeforeItsOriginMayPause) {
  Do(stream_);
  copy_.mirror = {"S"};
  Do(copy_);
  Store({1});
  const verdict::LogLine line{"WRN", "cannot create mirror consumer: stream not found (10059)"};
  model_.Observe(scenario::Wait{1}, {verdict::Done{}, {line}});
  Answer(scenario::AwaitStream{"M"}, "stuck");
  EXPECT_EQ(findings_.at(0).oracle, Oracle::kUnchecked);
  Restart();
  EXPECT_THAT(Answer(scenario::AwaitStream{"M"}, "stuck"), HasSubstr("does not catch up"));
}

TEST_F(JetstreamArrivalsTest, TwoSourcesInterleaveButNeitherLoseNorRepeat) {
  Do(stream_);
  Do(scenario::MakeStream{"T", {"t"}});
  copy_.sources = {{"S"}, {"T", "", 0, "u.>"}};
  Do(copy_);
  Store({1});
  Store({1}, "t");
  CatchUp();
  const Deliveries both = {Numbered(1, "u.t"), Numbered(2, "s.a", 1)};
  EXPECT_EQ(TryCopy({Numbered(1), Numbered(2, "u.t", 1)}), "");
  EXPECT_EQ(TryCopy({Numbered(1)}), "the stream M lacks the copy from T: \"m1\" on u.t");
  EXPECT_EQ(ReadOf("M", both), "");
  Restart();
  EXPECT_EQ(TryCopy(both), "");
  EXPECT_THAT(TryCopy({both[0], both[1], Numbered(3, "s.a", 1)}), HasSubstr("by nobody: M:3"));
}

TEST_F(JetstreamArrivalsTest, ASourceMayCopyAgainWhatWasPurged) {
  Do(stream_);
  copy_.sources = {{"S"}};
  Do(copy_);
  Store({1});
  CatchUp();
  EXPECT_THAT(TryCopy({}), StartsWith("copied and lost: M:1"));
  Do(scenario::Purge{"M"});
  Restart();
  EXPECT_EQ(TryCopy({}), "");
  EXPECT_EQ(TryCopy({Numbered(2, "s.a", 1)}), "");
  EXPECT_THAT(TryCopy({Numbered(1)}), StartsWith("removed and back"));
}

TEST_F(JetstreamArrivalsTest, RepublishedMessagesKeepTheirHeaders) {
  stream_.republish = {"s.*", "r.$1"};
  copy_.subjects = {"r.*"};
  Do(stream_);
  Do(copy_);
  Store({1}, "s.a", {{"A", "b"}});
  EXPECT_EQ(TryCopy({}), "");
  Do(scenario::AwaitStream{"M", std::nullopt, 1});
  EXPECT_NE(TryCopy({}), "");
  EXPECT_EQ(TryCopy({{1, "m1", "r.a", false, {{"A", "b"}, {"Nats-Stream", "S"}}}}), "");
  EXPECT_THAT(TryCopy({Numbered(1, "r.a")}), HasSubstr("has lost its header"));
}

TEST_F(JetstreamArrivalsTest, AScheduleFiresOnceAndOnlyWhenItIsDue) {
  stream_.allow_schedules = true;
  Do(stream_);
  const auto at = [](const std::string& year) {
    return MessageHeaders{{"Nats-Schedule", "@at " + year + "-01-01T00:00:00Z"},
                          {"Nats-Schedule-Target", "s.t"}};
  };
  const auto read = [&](const Deliveries& it) { return Try([&] { return ReadOf("S", it); }); };
  Store({1}, "s.far", at("2099"));
  const verdict::Delivery far = published_.at(1);
  EXPECT_THAT(read({far, Numbered(2, "s.t", 1)}), StartsWith("published by nobody"));
  Store({2}, "s.due", at("2020"));
  const scenario::AwaitStream fired{"S", std::nullopt, 3};
  EXPECT_THAT(Try([&] { return Answer(fired, "stuck"); }), HasSubstr("reach the sequence 3"));
  Do(fired);
  Restart();
  const verdict::Delivery message = Numbered(3, "s.t", 2);
  EXPECT_EQ(read({far, message}), "");
  EXPECT_THAT(read({far, published_.at(2), message}), EndsWith("(its schedule had fired)"));
  EXPECT_THAT(read({far, message, Numbered(4, "s.t", 2)}), StartsWith("published by nobody"));
}

TEST_F(JetstreamArrivalsTest, TheLastMessageOfASubjectLeavesAMarker) {
  stream_.max_messages_per_subject = 1;
  stream_.delete_marker_ms = kDayMs;
  Do(stream_);
  Store({1}, "s.a", {{"Nats-TTL", "1s"}});
  const verdict::Delivery marker{2, "", "s.a", false, {{"Nats-Marker-Reason", "MaxAge"}}};
  EXPECT_EQ(TryRead({1}), "");
  EXPECT_EQ(Try([&] { return ReadOf("S", {marker}); }), "");
  const scenario::AwaitStream expired{"S", std::nullopt, 2};
  EXPECT_NE(Try([&] { return Answer(expired, "stuck"); }), "");
  Do(expired);
  Restart();
  EXPECT_THAT(TryRead({}), StartsWith("acked and lost: S:2"));
  EXPECT_EQ(ReadOf("S", {marker}), "");
}

TEST_F(JetstreamArrivalsTest, AWaitThatTheModelCannotJudgeIsReportedAsUnchecked) {
  Do(stream_);
  EXPECT_NE(Answer(scenario::AwaitStream{"S", 5}, "stuck"), "");
  EXPECT_EQ(findings_.front().oracle, Oracle::kUnchecked);
  EXPECT_THAT(Answer(scenario::AwaitStream{"S", 5}), EndsWith("5 instead of at most 0"));
}

}  // namespace
}  // namespace atrest::oracle
