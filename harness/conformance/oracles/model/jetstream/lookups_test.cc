// The model's judgement of lookups, listings, resets, neutral options and forbidden updates.
#include <gtest/gtest.h>

#include <string>

#include "harness/conformance/oracles/model/jetstream/testing/model_fixture.h"
#include "harness/scenario/jetstream/neutral_options.h"

namespace atrest::oracle {
namespace {

// The stream holds 1, 3 and 5 on s.a, and 2 on s.b. The message 4 is deleted.
class JetstreamLookUpsTest : public testing::Test, protected JetstreamModelFixture {
 protected:
  using Find = scenario::LookUp::Find;

  JetstreamLookUpsTest() {
    stream_.allow_direct = true;
    Do(stream_);
    Store({1});
    Store({2}, "s.b");
    Store({3, 4, 5});
    Do(scenario::RemoveMessages{"S", {4}});
  }
  ~JetstreamLookUpsTest() override { EXPECT_EQ(unexpected_, ""); }

  // Returns the kind of the finding, or "".
  std::string Gives(const scenario::JetstreamStep& step, const Deliveries& deliveries) {
    const std::string message = Try([&] { return See(step, verdict::Read{deliveries, ""}); });
    return message.substr(0, message.find(':'));
  }
  std::string Finds(const scenario::JetstreamStep& step, const Sequences& sequences) {
    return Gives(step, Published(sequences));
  }
};

TEST_F(JetstreamLookUpsTest, TheNextMessagesMatchTheFilterAndLeaveNoneOut) {
  scenario::LookUp step{"S", Find::kNext, {"s.a"}, 2};
  EXPECT_EQ(Finds(step, {3}), "");
  EXPECT_EQ(Finds(step, {5}), "acked and lost");
  EXPECT_EQ(Finds(step, {}), "acked and lost");
  EXPECT_EQ(Finds(step, {2}), "found but not asked for");
  EXPECT_EQ(Finds(step, {1}), "found but not asked for");
  step.by_time = true;  // The earlier message may have the same time.
  EXPECT_EQ(Finds(step, {1}), "");
  step.max = 3;
  step.direct = true;
  EXPECT_EQ(Finds(step, {3, 5}), "");
  EXPECT_EQ(Finds(step, {3}), "acked and lost");
  EXPECT_EQ(Finds(step, {3, 4, 5}), "removed and back");
}

TEST_F(JetstreamLookUpsTest, TheLastMessagesAreTheNewestBeforeTheBound) {
  scenario::LookUp step{"S", Find::kLast};
  EXPECT_EQ(Finds(step, {5}), "");
  EXPECT_EQ(Finds(step, {3}), "acked and lost");
  EXPECT_EQ(Gives(step, {{5, "another payload", "s.a"}}), "not as published");
  step.find = Find::kLastPerSubject;
  step.direct = true;
  step.before = 5;
  EXPECT_EQ(Finds(step, {2, 3}), "");
  EXPECT_EQ(Finds(step, {3}), "acked and lost");
  EXPECT_EQ(Finds(step, {1, 2}), "acked and lost");
  EXPECT_EQ(Finds(step, {2, 5}), "found but not asked for");
}

TEST_F(JetstreamLookUpsTest, WithoutAFilterOnlyTheLastSequenceMustBeTried) {
  Do(scenario::RemoveMessages{"S", {5}});
  EXPECT_EQ(Finds(scenario::LookUp{"S", Find::kLast}, {}), "");
  EXPECT_EQ(Finds(scenario::LookUp{"S", Find::kLast, {"s.*"}}, {}), "acked and lost");
}

TEST_F(JetstreamLookUpsTest, AMirrorThatIsBehindMayAnswerADirectLookUp) {
  scenario::MakeStream mirror{"M"};
  mirror.mirror = {"S"};
  Do(mirror);
  scenario::LookUp step{"S", Find::kLast};
  EXPECT_EQ(Finds(step, {3}), "acked and lost");
  step.direct = true;
  EXPECT_EQ(Finds(step, {3}), "");
}

TEST_F(JetstreamLookUpsTest, AListingCountsEachSubjectAndNamesNoStoredMessageAsDeleted) {
  const scenario::ListStream all{"S"};
  EXPECT_EQ(Gives(all, {{0, "3", "s.a"}, {0, "1", "s.b"}, {4, "", ""}}), "");
  EXPECT_EQ(Gives(scenario::ListStream{"S", "s.b"}, {{0, "1", "s.b"}}), "");
  EXPECT_EQ(Gives(all, {{0, "3", "s.a"}}), "too few messages listed");
  EXPECT_EQ(Gives(all, {{0, "4", "s.a"}, {0, "1", "s.b"}}), "too many messages listed");
  EXPECT_EQ(Gives(all, {{0, "3", "s.a"}, {0, "1", "s.b"}, {3, "", ""}}), "acked and lost");
}

TEST_F(JetstreamLookUpsTest, AResetConsumerDeliversAgainButAKillMayUndoThat) {
  const scenario::JetstreamStep fetch = scenario::Fetch{"S", "C"};
  Do(scenario::MakeConsumer{"S", "C"});
  Require(See(fetch, verdict::Read{Published({1, 2, 3, 5}), ""}));
  Do(scenario::AckFetched{"S", "C", {1, 2, 3, 5}});
  Do(scenario::ResetConsumer{"S", "C", 3});
  EXPECT_EQ(Finds(fetch, {3, 5}), "");
  EXPECT_EQ(Finds(fetch, {}), "not handed out");
  EXPECT_NE(Finds(fetch, {2, 3, 5}), "");
  KillAndStart();
  EXPECT_EQ(Finds(fetch, {}), "");
}

TEST_F(JetstreamLookUpsTest, OnlyTheListedValuesOfOptionsAreNeutral) {
  scenario::MakeConsumer consumer{"S", "C"};
  for (const scenario::NeutralOptions& neutral : scenario::NeutralOptionsFor(consumer))
    consumer.options.insert(neutral.options.begin(), neutral.options.end());
  Do(consumer);
  EXPECT_EQ(Finds(scenario::Fetch{"S", "C"}, {}), "not handed out");
  consumer.options["max_batch"] = "1";
  Answer(consumer);
  EXPECT_TRUE(model_.is_silent());
}

TEST_F(JetstreamLookUpsTest, AForbiddenUpdateMustBeRefusedAndChangeNothing) {
  scenario::UpdateStream update{stream_};
  update.memory = true;
  update.max_messages = 1;
  EXPECT_EQ(Try([&] { return Answer(update); }),
            "the stream S is updated although its kind of storage cannot change");
  EXPECT_EQ(Answer(update, kRefused), "");
  EXPECT_EQ(TryRead({1, 2, 3, 5}), "");
  EXPECT_NE(TryRead({5}), "");
}

}  // namespace
}  // namespace atrest::oracle
