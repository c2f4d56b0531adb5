// Tests the decisions of a rehearsal with a plan whose server is a script.
#include "harness/tools/rehearse/rehearsal.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/tools/rehearse/rehearsal_report.h"

namespace atrest::rehearse {
namespace {

using analysis::Answer;

constexpr int64_t kRehearsalSecond = 1'000'000'000;

MessageList ListOfMessages(const std::vector<Message>& messages) {
  MessageListBuilder builder(std::make_shared<Spool>());
  for (const Message& message : messages) builder.Add(message);
  return builder.Finish();
}

// By default, the store has the stream S with the messages 1, 2 and 4, and the server serves it.
class RehearsalTest : public testing::Test, public Plan {
 protected:
  RehearsalTest() {
    stored.messages = ListOfMessages({{1, 11}, {2, 12}, {4, 14}});
    stored.consumers["C"] = {true, 1, 2, 1, 2};
    stored.last_used = 5;
  }

  Result<Contents> Read(const Folders&) override { return Contents{{"S", stored}}; }
  std::string server() const override { return "the server"; }
  std::vector<std::string> Notes() const override { return {}; }
  analysis::Findings Findings() const override { return findings; }
  std::vector<Trial> Trials() const override { return trials; }
  Evidence Look() const override { return {}; }
  Result<Use> TryUse(const Folders&, const std::vector<std::string>&, const Copier&) override {
    return use;
  }
  Result<Seen> Start(const Folders&, std::optional<size_t> trial, size_t) override {
    ++starts;
    Stream served = stored;
    if (!trial || trial != cure) change(served);
    return Seen{
        refusal, {Contents{{"S", served}}}, {}, {100 * kRehearsalSecond, kRehearsalSecond}, {}};
  }

  Rehearsal Rehearsed() {
    return Rehearse([] { return Result<Folders>(Folders{"copy"}); }, *this).value();
  }
  Difference Serving(const std::vector<Message>& messages, const Additions& additions = {}) {
    change = [=](Stream& served) {
      served.messages = ListOfMessages(messages);
      served.additions = additions;
    };
    return Rehearsed().outcome.differences.at(0);
  }
  std::string Report() { return PrintReport(Rehearsed(), {}); }

  Stream stored;
  std::function<void(Stream&)> change = [](Stream&) {};
  analysis::Findings findings;
  std::vector<Trial> trials;
  std::optional<size_t> cure;  // The trial in which the server serves everything.
  Use use;
  std::string refusal;
  size_t starts = 0;
};

TEST_F(RehearsalTest, IsSafeIfEveryStartServesEverything) {
  EXPECT_EQ(Rehearsed().answer(), Answer::kSafe);
  EXPECT_EQ(starts, kStarts);
}

TEST_F(RehearsalTest, NamesLostChangedAndReturnedMessages) {
  const Difference difference = Serving({{2, 99}, {3, 13}, {4, 14}, {5, 15}, {6, 16}});
  EXPECT_EQ(difference.lost.Text(), "1");
  EXPECT_EQ(difference.changed.Text(), "2");
  EXPECT_EQ(difference.returned.Text(), "3, 5");
  EXPECT_EQ(difference.added.Text(), "6");
}

TEST_F(RehearsalTest, ALossAtOneStartIsNotForgotten) {
  change = [&](Stream& served) { served.is_offline = starts == 2; };
  const Rehearsal rehearsal = Rehearsed();
  EXPECT_EQ(rehearsal.answer(), Answer::kNotSafe);
  EXPECT_EQ(rehearsal.outcome.since.at(0), 2u);
}

TEST_F(RehearsalTest, OnlyAnExpiryThatHasPassedExcusesALoss) {
  stored.messages =
      ListOfMessages({{1, 11, 99 * kRehearsalSecond}, {2, 12, 101 * kRehearsalSecond}, {4, 14}});
  const Difference difference = Serving({});
  EXPECT_EQ(difference.passed.Text(), "1");
  EXPECT_EQ(difference.lost.Text(), "2, 4");
  EXPECT_FALSE(Serving({{2, 12}, {4, 14}}).IsBad());
  EXPECT_NE(Report().find("REMOVES 1 message"), std::string::npos);
}

TEST_F(RehearsalTest, EachAddedMessageExcusesOneThatALimitRemoves) {
  constexpr int64_t kNever = stores::kNeverExpires;
  stored.messages =
      ListOfMessages({{1, 11, kNever, 0, 7}, {2, 12, kNever, 0, 7}, {4, 14, kNever, 0, 9}});
  EXPECT_EQ(Serving({{6, 16}}, {{{7, 1}}}).lost.Text(), "2, 4");
  EXPECT_EQ(Serving({{6, 16}}, {{}, {9}}).lost.Text(), "1-2");
  EXPECT_EQ(Serving({{6, 16}}, {{}, {}, 2}).lost.Text(), "4");
  EXPECT_EQ(Serving({{1, 11}, {6, 16}}, {{}, {}, 2}).lost.Text(), "2, 4");
}

TEST_F(RehearsalTest, AQueueMayLoseOnlyWhatAnotherStreamHasTaken) {
  Additions additions;
  additions.taken = {{2, 3}};
  EXPECT_EQ(Serving({}, additions).lost.Text(), "1, 4");
}

TEST_F(RehearsalTest, AConsumerMayVanishOnlyAfterItsInactiveThreshold) {
  change = [](Stream& served) { served.consumers.clear(); };
  stored.consumers["C"].idle_limit_ns = 2 * kRehearsalSecond;
  EXPECT_EQ(Rehearsed().answer(), Answer::kNotSafe);
  stored.consumers["C"].idle_limit_ns = kRehearsalSecond / 2;
  EXPECT_EQ(Rehearsed().answer(), Answer::kSafe);
}

TEST_F(RehearsalTest, AConsumerMustNotSkipOrRepeatMessages) {
  const auto answer_at = [&](const Consumer& position) {
    change = [=](Stream& served) { served.consumers["C"] = position; };
    return Rehearsed().answer();
  };
  EXPECT_EQ(answer_at({true, 0, 2, 2, 2}), Answer::kNotSafe);
  EXPECT_EQ(answer_at({true, 1, 4, 1, 2}), Answer::kNotSafe);
  EXPECT_EQ(answer_at({true, 1, 1, 0, 1}), Answer::kNotSafe);
  EXPECT_EQ(answer_at({true, 1, 2, 0, 2}), Answer::kNotSafe);
  EXPECT_EQ(answer_at({true, 1, 3, 1, 2}), Answer::kSafe);  // Message 3 was deleted.
  EXPECT_EQ(answer_at({true, 1, 4, 2, 3}), Answer::kSafe);  // Message 4 was delivered.
}

TEST_F(RehearsalTest, APendingMessageThatHasExpiredIsNotRedelivered) {
  Message expired{1, 11};
  expired.expires_ns = 0;
  stored.messages = ListOfMessages({expired, {2, 12}, {4, 14}});
  stored.consumers["C"] = {true, 0, 4, 2, 0, stores::kNeverExpires, {1, 4}};
  const auto answer_with = [&](const Consumer& position) {
    change = [=](Stream& served) {
      served.messages = ListOfMessages({{2, 12}, {4, 14}});
      served.consumers["C"] = position;
    };
    return Rehearsed().answer();
  };
  EXPECT_EQ(answer_with({true, 3, 4, 1}), Answer::kSafe);
  EXPECT_EQ(answer_with({true, 4, 4, 0}), Answer::kNotSafe);
}

TEST_F(RehearsalTest, WhatWasNotReadOrNotAnsweredIsUnknown) {
  change = [&](Stream& served) { served.is_unanswered = starts == 1; };
  EXPECT_EQ(Rehearsed().answer(), Answer::kUnknown);
  EXPECT_EQ(Rehearsed().answer(), Answer::kSafe);
  stored.unread = 1;
  EXPECT_EQ(Rehearsed().answer(), Answer::kUnknown);
}

TEST_F(RehearsalTest, AConsumerInAnElectionIsUnknownButHidesNoLoss) {
  change = [](Stream& served) {
    served.consumers.clear();
    served.silent_consumers = {"C"};
  };
  EXPECT_EQ(Rehearsed().answer(), Answer::kUnknown);
  change = [silent = change](Stream& served) {
    silent(served);
    served.messages = ListOfMessages({{1, 11}});
  };
  EXPECT_EQ(Rehearsed().answer(), Answer::kNotSafe);
  EXPECT_FALSE(Rehearsed().cause.value().is_whole);
}

TEST_F(RehearsalTest, FindingsAndPlaintextCountAlthoughEverythingIsServed) {
  findings = {{"leftover", analysis::Effect::kHarmless}};
  EXPECT_EQ(Rehearsed().answer(), Answer::kSafe);
  findings.push_back({"left-out", analysis::Effect::kUnpredictable});
  EXPECT_EQ(Rehearsed().answer(), Answer::kUnknown);
  use.findings = {{"lost-after-publish", analysis::Effect::kDeleted}};
  EXPECT_EQ(Rehearsed().answer(), Answer::kNotSafe);
  findings.clear();
  use = {{"every message"}, {}, {}, {}};
  EXPECT_EQ(Rehearsed().answer(), Answer::kNotSafe);
}

TEST_F(RehearsalTest, TheCauseIsTheSettingWhoseReversalHelps) {
  change = [](Stream& served) { served.messages = {}; };
  trials = {{"the cipher", "with the old cipher"}, {"the key", "with the old key", "--decrypt"}};
  EXPECT_EQ(Rehearsed().cause.value_or(Cause()).setting, "");
  cure = 1;
  EXPECT_EQ(Rehearsed().cause.value_or(Cause()).setting, "the key");
  EXPECT_NE(Report().find("atrest reseal STORE --decrypt"), std::string::npos);
}

TEST_F(RehearsalTest, ARefusalEndsTheRehearsal) {
  refusal = "unknown field";
  EXPECT_EQ(Rehearsed().answer(), Answer::kNotSafe);
  EXPECT_EQ(starts, 1u);
}

}  // namespace
}  // namespace atrest::rehearse
