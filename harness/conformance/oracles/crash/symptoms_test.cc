#include "harness/conformance/oracles/crash/symptoms.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/oracles/crash/ledger.h"

namespace atrest::crash {
namespace {

// The stream S owes the messages 1 and 2, and its consumer C has acknowledged the first. Message 3
// was in flight. At first, the server does everything right.
class CrashSymptomsTest : public testing::Test {
 protected:
  CrashSymptomsTest() {
    stream_.messages = {{1, 101}, {2, 102}};
    stream_.published = {{1, {101}}, {2, {102}}, {3, {103}}};
    stream_.last_sequence = 2;
    stream_.open_subject = "s";
    stream_.consumers = {{"C", {1}}};
    recovery_.starts = 2;
    first_.messages = {{1, {101, "s"}}, {2, {102, "s"}}};
    second_.messages = first_.messages;
    second_.messages[3] = {PayloadDigest(kNewPayload), "s"};
    recovery_.added["S"] = {"s", "", 3};
    fetched_.messages = {{2, {102}}};
  }

  std::string Gravest() const {
    const std::vector<Symptom> symptoms = SymptomsOf(recovery_, owed_, owed_);
    return symptoms.empty() ? "" : symptoms.front().text;
  }

  Owed owed_;
  OwedStream& stream_ = owed_["S"];
  Recovery recovery_;
  Served& first_ = recovery_.first["S"];
  Served& second_ = recovery_.second["S"];
  Served& fetched_ = recovery_.fetched["S"]["C"];
};

TEST_F(CrashSymptomsTest, TheMessageInFlightMayBeThereOrNot) {
  EXPECT_EQ(Gravest(), "");
  first_.messages[3] = {103};
  EXPECT_EQ(Gravest(), "");
  first_.messages[3] = {999};
  EXPECT_EQ(Gravest(), "a message is not as it was published");
}

TEST_F(CrashSymptomsTest, AConsumerWhoseFilterMatchesDeliversTheNewMessage) {
  verdict::ConsumerReading& consumer =
      recovery_.readings["S"].emplace_back().consumers.emplace_back();
  consumer = {"C", {"other"}};
  EXPECT_EQ(Gravest(), "");
  consumer.filters.clear();
  EXPECT_EQ(Gravest(), "a consumer does not deliver a new message");
  fetched_.messages[3] = second_.messages[3];
  EXPECT_EQ(Gravest(), "");
}

TEST_F(CrashSymptomsTest, SourcesAndTimersGoOn) {
  recovery_.readings["S"].emplace_back();
  verdict::StreamReading& reading = recovery_.background["S"];
  reading.probes = {{.origin = "O", .sequence = 1, .has_arrived = true}};
  EXPECT_EQ(Gravest(), "");
  reading.probes.front().has_arrived = false;
  EXPECT_EQ(Gravest(), "a stream does not copy");
  reading.overdue = {1};
  EXPECT_EQ(Gravest(), "a stream has stopped a timer");
}

TEST_F(CrashSymptomsTest, TheCountersAgreeWithTheMessages) {
  recovery_.readings["S"] = {{.counters = {.messages = 1}, .is_whole = true}};
  EXPECT_EQ(Gravest(), "the server reports a wrong message_count");
}

TEST_F(CrashSymptomsTest, ALossMayShowOnlyAtTheSecondStart) {
  second_.messages.erase(1);
  EXPECT_EQ(Gravest(), "messages are missing at the second start");
  const Symptom symptom = SymptomsOf(recovery_, owed_, owed_).front();
  EXPECT_EQ(symptom.lost, std::vector<uint64_t>{101});
  EXPECT_STREQ(RequirementOf(symptom, true), kAckedSurvives);
  EXPECT_STREQ(RequirementOf(symptom, false), kSafeSurvives);
  first_ = {"stream not found"};
  EXPECT_EQ(Gravest(), "the stream is absent");
}

TEST_F(CrashSymptomsTest, TheNewMessageMayDisplaceTheOldestOnlyAtALimit) {
  second_.messages.erase(1);
  stream_.max_messages = 3;
  stream_.max_bytes = 100'000;
  EXPECT_EQ(Gravest(), "messages are missing at the second start");
  stream_.max_messages = 2;
  EXPECT_EQ(Gravest(), "");
  second_.messages.erase(2);
  EXPECT_EQ(Gravest(), "messages are missing at the second start");
}

TEST_F(CrashSymptomsTest, SequencesMustNotGoBack) {
  stream_.last_sequence = 3;
  EXPECT_EQ(Gravest(), "a new message gets a sequence that was used");
}

TEST_F(CrashSymptomsTest, TheNewMessageMustBeAcceptedAndKept) {
  second_.messages.erase(3);
  EXPECT_EQ(Gravest(), "a message that is published afterwards is lost");
  recovery_.added["S"].error = "no space";
  EXPECT_EQ(Gravest(), "a new message is refused");
}

TEST_F(CrashSymptomsTest, ConsumersMustNotGoBack) {
  fetched_.messages[1] = {101};
  EXPECT_EQ(Gravest(), "a consumer delivers acknowledged messages again");
  fetched_ = {"consumer not found"};
  EXPECT_EQ(Gravest(), "a consumer is absent");
}

TEST_F(CrashSymptomsTest, AReplacedKeyMustHaveOneOfItsValues) {
  Owed before = owed_;
  before["S"].messages[3] = 103;
  before["S"].subjects = stream_.subjects = {"key"};
  const Owed both = OwedInBoth(before, owed_);
  EXPECT_FALSE(both.at("S").messages.contains(3));
  EXPECT_EQ(SymptomsOf(recovery_, both, owed_).at(0).text,
            "a key has neither its old nor its new value");
  first_.messages[3] = {103, "key"};
  EXPECT_TRUE(SymptomsOf(recovery_, both, owed_).empty());
}

TEST_F(CrashSymptomsTest, AServerThatDoesNotStartLosesEverything) {
  recovery_ = {.starts = 1, .failure = "the server refuses to start: EOF"};
  const std::vector<Symptom> symptoms = SymptomsOf(recovery_, owed_, owed_);
  ASSERT_EQ(symptoms.size(), 1u);
  EXPECT_EQ(symptoms[0].lost.size(), 2u);
  EXPECT_STREQ(RequirementOf(symptoms[0], true), kRecovers);
}

TEST(SyncIntervalTest, OnlyAWaitOfManyIntervalsMakesEarlierMessagesSafe) {
  scenario::Settings settings;
  EXPECT_FALSE(OutlastsSyncInterval(scenario::Wait{2'000}, settings));
  settings.sync_interval = "100ms";
  EXPECT_TRUE(OutlastsSyncInterval(scenario::Wait{2'000}, settings));
  EXPECT_FALSE(OutlastsSyncInterval(scenario::Stop{}, settings));
  settings.sync_interval = "1ms";
  EXPECT_FALSE(OutlastsSyncInterval(scenario::Wait{1'999}, settings));
  settings.sync_interval = "1s";
  EXPECT_FALSE(OutlastsSyncInterval(scenario::Wait{19'999}, settings));
}

}  // namespace
}  // namespace atrest::crash
