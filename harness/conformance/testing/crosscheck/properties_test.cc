#include "harness/conformance/testing/crosscheck/properties.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/jetstream/merges.h"
#include "harness/conformance/testing/crosscheck/tally.h"
#include "harness/conformance/testing/crosscheck/tool.h"

namespace atrest::crosscheck {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr char kOrders[] = "$G/ORDERS";

Served ThreeOrders() {
  Served served;
  served.read_at_s = 100;
  Stream& stream = served.streams[kOrders];
  for (uint64_t sequence = 1; sequence <= 3; ++sequence) {
    stream.messages[sequence] = {Digest("order " + std::to_string(sequence)),
                                 EnvelopeOf("orders", ""), 1'000'000'000};
  }
  stream.last = 3;
  stream.consumers["C"] = "2-3";
  return served;
}

Served WithoutOrder(uint64_t sequence) {
  Served served = ThreeOrders();
  served.streams[kOrders].messages.erase(sequence);
  return served;
}

Truth HealthyStore() { return {ThreeOrders(), {ThreeOrders()}}; }

Truth StoreWithoutOrder(uint64_t sequence) {
  Truth truth = {ThreeOrders(), {WithoutOrder(sequence)}};
  truth.is_damaged = true;
  return truth;
}

Exported ExportOf(const Served& served, int exit_code = 0) {
  Exported exported;
  exported.exit_code = exit_code;
  for (const auto& [sequence, message] : served.streams.at(kOrders).messages)
    exported.lines.push_back({kOrders, sequence, message});
  return exported;
}

Rewritten WrittenWith(int exit_code) {
  Rewritten report;
  report.exit_code = exit_code;
  report.is_written = true;
  return report;
}

Rehearsed RehearsalWith(int exit_code) {
  Rehearsed report;
  report.exit_code = exit_code;
  return report;
}

std::vector<std::string> KindsOf(const Disagreements& found) {
  std::vector<std::string> kinds;
  for (const Disagreement& each : found) kinds.emplace_back(NameOf(each.kind));
  return kinds;
}

TEST(CrosscheckTest, ReplicasThatDifferMakeAClusterUnsafe) {
  Truth truth = HealthyStore();
  truth.CompareReplicas({ThreeOrders(), ThreeOrders()});
  EXPECT_THAT(JudgeDivided(truth, {0}), IsEmpty());
  truth.CompareReplicas({ThreeOrders(), WithoutOrder(2)});
  EXPECT_FALSE(truth.IsServedInFull());
  EXPECT_EQ(JudgeDivided(truth, {0}).at(0).kind, Disagreement::Kind::kFalseSafe);
  EXPECT_THAT(JudgeDivided(truth, {1}), IsEmpty());
}

TEST(CrosscheckTest, RightAnswersAgree) {
  const Truth truth = HealthyStore();
  EXPECT_THAT(JudgeInspect(truth, {0}), IsEmpty());
  EXPECT_THAT(JudgeInspect(StoreWithoutOrder(2), {1}), IsEmpty());
  EXPECT_THAT(JudgeExport(truth, ExportOf(ThreeOrders())), IsEmpty());
  EXPECT_THAT(JudgeRewrite(truth, WrittenWith(0), {ThreeOrders()}), IsEmpty());
  EXPECT_THAT(JudgeRehearse(truth, RehearsalWith(0), {ThreeOrders()}), IsEmpty());
  EXPECT_THAT(JudgeRehearse(truth, RehearsalWith(1), {WithoutOrder(1)}), IsEmpty());
  EXPECT_THAT(JudgeMove(truth, {0}, ThreeOrders()), IsEmpty());
}

TEST(CrosscheckTest, InspectMustReportEveryLoss) {
  std::vector<Truth> losses(6, HealthyStore());
  losses[0].source.first = WithoutOrder(2);
  losses[1].source.at_second = ChangesBetween(ThreeOrders(), {});
  losses[2].source.first.streams[kOrders].consumers.clear();
  losses[3].source.first = {{}, "exit 2"};
  losses[4].source.first.streams[kOrders].messages[1].payload = Digest("garbage");
  losses[5].unserved = {{Change::Kind::kLost, "$G/OLD"}};
  for (const Truth& truth : losses)
    EXPECT_THAT(KindsOf(JudgeInspect(truth, {0})), ElementsAre("false_safe")) << truth.Loss();
}

TEST(CrosscheckTest, AnExportMustHaveAMessageThatReturns) {
  const Truth returned = {WithoutOrder(2), {ThreeOrders()}};
  EXPECT_THAT(KindsOf(JudgeExport(returned, ExportOf(WithoutOrder(2)))), ElementsAre("false_safe"));
  Exported exported = ExportOf(ThreeOrders());
  exported.lines[1].has_doubt = true;
  EXPECT_THAT(JudgeExport(returned, exported), IsEmpty());
}

TEST(CrosscheckTest, ACopyMustKeepOrSaveAMessageThatReturns) {
  const Truth returned = {WithoutOrder(2), {ThreeOrders()}};
  EXPECT_THAT(JudgeRewrite(returned, WrittenWith(1), {ThreeOrders()}), IsEmpty());
  EXPECT_THAT(KindsOf(JudgeRewrite(returned, WrittenWith(0), {WithoutOrder(2)})),
              ElementsAre("false_safe"));
  Rewritten report = WrittenWith(1);
  report.warns_of_all = true;
  EXPECT_THAT(KindsOf(JudgeRewrite(returned, report, {WithoutOrder(2)})),
              ElementsAre("wrong_message"));
  report.saved = {ExportOf(ThreeOrders()).lines[1]};
  EXPECT_THAT(JudgeRewrite(returned, report, {WithoutOrder(2)}), IsEmpty());
}

TEST(CrosscheckTest, SavingAServedMessageNamesItButIsNoSuccess) {
  Rewritten report = WrittenWith(1);
  report.saved = {ExportOf(ThreeOrders()).lines[1]};
  EXPECT_THAT(JudgeRewrite(HealthyStore(), report, {WithoutOrder(2)}), IsEmpty());
  report.exit_code = 0;
  EXPECT_THAT(KindsOf(JudgeRewrite(HealthyStore(), report, {WithoutOrder(2)})),
              ElementsAre("false_safe"));
}

TEST(CrosscheckTest, AnAlarmNeedsAReason) {
  Truth truth = HealthyStore();
  EXPECT_THAT(KindsOf(JudgeInspect(truth, {1})), ElementsAre("false_alarm"));
  truth.is_damaged = true;
  EXPECT_THAT(KindsOf(JudgeInspect(truth, {1})), ElementsAre("caution"));
  // A loss after a publish justifies a warning, but does not require one.
  truth.source.at_third = ChangesBetween(ThreeOrders(), {});
  EXPECT_THAT(JudgeInspect(truth, {1}), IsEmpty());
  EXPECT_THAT(JudgeInspect(truth, {0}), IsEmpty());
}

TEST(CrosscheckTest, ExpiredAndUnwrittenMessagesAreNoLoss) {
  Truth truth = {ThreeOrders(), {WithoutOrder(3)}};
  Stream& stream = truth.before.streams[kOrders];
  stream.messages[3].expires_s = 100;
  EXPECT_TRUE(truth.IsServedInFull());
  stream.messages[3].expires_s = 101;
  EXPECT_THAT(truth.Loss(), HasSubstr("message 3 is gone"));
  stream.is_async = true;
  EXPECT_NE(truth.Loss(), "");
  truth.is_killed = true;
  EXPECT_EQ(truth.Loss(), "");
}

TEST(CrosscheckTest, AnotherReleaseMayRemoveWhatNoConsumerOfAQueueNeeds) {
  Truth truth = HealthyStore();
  EXPECT_THAT(KindsOf(JudgeRehearse(truth, RehearsalWith(0), {WithoutOrder(1)})),
              ElementsAre("false_safe"));
  truth.source.first.streams[kOrders].messages[1].is_unneeded = true;
  EXPECT_THAT(JudgeRehearse(truth, RehearsalWith(0), {WithoutOrder(1)}), IsEmpty());
}

TEST(CrosscheckTest, ARepairMayBringBackOnlyWhatTheServerCounted) {
  Truth truth = {WithoutOrder(2), {WithoutOrder(2)}};
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), {ThreeOrders()})),
              ElementsAre("wrong_message"));
  truth.before.streams[kOrders].undelivered = 1;
  EXPECT_THAT(JudgeRewrite(truth, WrittenWith(0), {ThreeOrders()}), IsEmpty());
}

TEST(CrosscheckTest, AReportMayNameWhatAGrowingMirrorDisplaces) {
  Truth truth = HealthyStore();
  truth.before.streams[kOrders].appends = truth.source.first.streams[kOrders].appends = true;
  Rewritten report = WrittenWith(1);
  report.named_streams = {kOrders};
  Starts output = {truth.before};
  Stream& mirror = output.first.streams[kOrders];
  mirror.last = 4;
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, output)), ElementsAre("false_alarm"));
  mirror.messages.erase(1);
  EXPECT_THAT(JudgeRewrite(truth, report, output), IsEmpty());
}

TEST(CrosscheckTest, ANewStoreMustHaveTheSameRules) {
  Truth truth = HealthyStore();
  truth.source.first.streams[kOrders].rules = R"({"max_msgs":3})";
  Starts output = {truth.source.first};
  EXPECT_THAT(JudgeRewrite(truth, WrittenWith(0), output), IsEmpty());
  output.first.streams[kOrders].rules = "{}";
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), output)), ElementsAre("wrong_message"));
}

TEST(CrosscheckTest, ExportMustEqualWhatIsServed) {
  const Truth truth = HealthyStore();
  EXPECT_THAT(KindsOf(JudgeExport(truth, ExportOf(WithoutOrder(3)))), ElementsAre("false_safe"));
  std::vector<Exported> wrong(4, ExportOf(ThreeOrders()));
  wrong[0].lines[0].message.payload = Digest("order 2");
  wrong[1].lines[0].message.envelope = EnvelopeOf("orders", "NATS/1.0\r\n\r\n");
  wrong[2].lines[0].message.time_ns += 1;
  wrong[3].lines.push_back({"$G/BATCH", 1});
  for (const Exported& exported : wrong)
    EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("wrong_message"));
  wrong[3].lines.back().has_doubt = true;
  EXPECT_THAT(JudgeExport(truth, wrong[3]), IsEmpty());
  wrong[3].lines.front().has_doubt = true;
  EXPECT_THAT(KindsOf(JudgeExport(truth, wrong[3])), ElementsAre("false_alarm"));
}

TEST(CrosscheckTest, AnExportForAnUnknownReleaseMayDoubtOnlyWhatNoConsumerNeeds) {
  Truth truth = HealthyStore();
  truth.source.first.streams[kOrders].messages[1].is_unneeded = true;
  Exported exported = ExportOf(ThreeOrders());
  exported.lines[0].has_doubt = true;
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("false_alarm"));
  exported.is_release_unknown = true;
  EXPECT_THAT(JudgeExport(truth, exported), IsEmpty());
  exported.lines[1].has_doubt = true;
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("false_alarm"));
}

TEST(CrosscheckTest, ExportMustNotCallACutStoreComplete) {
  const Truth truth = StoreWithoutOrder(3);
  EXPECT_THAT(KindsOf(JudgeExport(truth, ExportOf(WithoutOrder(3)))), ElementsAre("false_safe"));
  EXPECT_THAT(JudgeExport(truth, ExportOf(WithoutOrder(3), 1)), IsEmpty());
}

TEST(CrosscheckTest, ANodeMayExportWhatAnotherNodeDoubts) {
  const Truth truth = {ThreeOrders(), {WithoutOrder(3)}};
  Exported exported = ExportOf(ThreeOrders());
  exported.is_of_cluster = true;
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("wrong_message"));
  exported.lines.push_back(exported.lines.back());
  exported.lines.back().has_doubt = true;
  EXPECT_THAT(JudgeExport(truth, exported), IsEmpty());
}

TEST(CrosscheckTest, AnIntactNodeMayExportWhatADamagedLeaderLacks) {
  const Truth truth = StoreWithoutOrder(3);
  Exported exported = ExportOf(ThreeOrders(), 1);
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("wrong_message"));
  exported.is_of_cluster = true;
  EXPECT_THAT(JudgeExport(truth, exported), IsEmpty());
  exported.lines.back().message.payload = Digest("another order");
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("wrong_message"));
}

TEST(CrosscheckTest, ANewStoreMustServeTheSameThroughThreeStarts) {
  const Truth truth = HealthyStore();
  const Changes gone = ChangesBetween(ThreeOrders(), {});
  for (const Starts& output :
       {Starts{WithoutOrder(1)}, Starts{ThreeOrders(), gone}, Starts{ThreeOrders(), {}, gone}})
    EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), output)), ElementsAre("false_safe"));
  std::vector<Served> wrong(3, ThreeOrders());
  wrong[0].streams[kOrders].consumers["C"] = "1-3";
  wrong[1].streams[kOrders].messages[4] = {Digest("a deleted order")};
  wrong[2].streams[kOrders].last = 2;
  for (const Served& served : wrong) {
    EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), {served})),
                ElementsAre("wrong_message"));
  }
  Rewritten refusal;
  refusal.exit_code = 64;
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, refusal, {})), ElementsAre("false_alarm"));
}

TEST(CrosscheckTest, RescueMayCorrectAPositionThatTheServerMisreads) {
  Truth truth = HealthyStore();
  truth.undamaged = ThreeOrders();
  truth.before.streams[kOrders].consumers["C"].clear();
  truth.source.first.streams[kOrders].consumers["C"] = "3-3";
  EXPECT_TRUE(JudgeRewrite(truth, WrittenWith(0), {ThreeOrders()}).empty());
  Served wrong = ThreeOrders();
  wrong.streams[kOrders].consumers["C"] = "1-3";
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), {wrong})), ElementsAre("wrong_message"));
}

TEST(CrosscheckTest, RescueMustNameWhatItLoses) {
  const Truth truth = StoreWithoutOrder(2);
  Rewritten report = WrittenWith(1);
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, {WithoutOrder(2)})), ElementsAre("false_safe"));
  const std::string printed =
      R"({"streams": [{"name": "$G/ORDERS", "lost": ["4 messages, sequence 2, 7 to 9"]}]})";
  ASSERT_TRUE(AddRewrite({1, printed}, report).ok());
  EXPECT_THAT(report.named_sequences[kOrders], ElementsAre(std::pair(2U, 2U), std::pair(7U, 9U)));
  EXPECT_THAT(JudgeRewrite(truth, report, {WithoutOrder(2)}), IsEmpty());
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, {WithoutOrder(3)})), ElementsAre("false_safe"));
}

TEST(CrosscheckTest, RehearseMustPredictTheRealChange) {
  const Truth truth = HealthyStore();
  for (const Starts& changed : {Starts{WithoutOrder(1)}, Starts{{{}, "refused"}},
                                Starts{ThreeOrders(), ChangesBetween(ThreeOrders(), {})}})
    EXPECT_THAT(KindsOf(JudgeRehearse(truth, RehearsalWith(0), changed)),
                ElementsAre("false_safe"));
  Rehearsed report = RehearsalWith(1);
  EXPECT_THAT(KindsOf(JudgeRehearse(truth, report, {ThreeOrders()})), ElementsAre("false_alarm"));
  report.named_streams = {"$G/OTHER"};
  EXPECT_THAT(KindsOf(JudgeRehearse(truth, report, {WithoutOrder(1)})), ElementsAre("false_safe"));
}

TEST(CrosscheckTest, MoveMustLeaveTheSameMessagesAndPositions) {
  EXPECT_THAT(KindsOf(JudgeMove(StoreWithoutOrder(3), {0}, WithoutOrder(3))),
              ElementsAre("false_safe"));
  EXPECT_THAT(JudgeMove(StoreWithoutOrder(3), {1}, WithoutOrder(3)), IsEmpty());
  std::vector<Served> wrong(3, ThreeOrders());
  wrong[0].streams[kOrders].consumers = {{"D", "3"}};
  wrong[1].streams[kOrders].messages[1].payload = Digest("ciphertext");
  wrong[2].streams[kOrders].messages[4] = {Digest("removed by a limit")};
  for (const Served& moved : wrong)
    EXPECT_THAT(KindsOf(JudgeMove(HealthyStore(), {0}, moved)), ElementsAre("wrong_message"));
}

TEST(CrosscheckTest, ExportedLinesAreRead) {
  Exported exported;
  const std::string lines =
      R"({"channel":"$G/ORDERS","sequence":1,"time":"1970-01-01T00:00:01.000000000Z",)"
      R"("subject":"orders","payload_base64":"b3JkZXIgMQ==","doubt":"why"})"
      "\n"
      R"({"channel":"$G/ORDERS","error":"unreadable"})";
  ASSERT_TRUE(AddExport({1, lines}, exported).ok());
  ASSERT_EQ(exported.lines.size(), 1U);
  EXPECT_TRUE(exported.lines[0].has_doubt);
  EXPECT_TRUE(exported.lines[0].message.IsSameAs(*ThreeOrders().Find(kOrders, 1)));
  EXPECT_EQ(ParseTime("1970-01-01T00:00:02.05Z"), 2'050'000'000);
  EXPECT_FALSE(AddExport({0, "{\"cut"}, exported).ok());
}

TEST(CrosscheckTest, ARunToleratesFalseAlarmsOnOnePercentAndNothingElse) {
  TrialResult healthy{"single-1", "single"};
  healthy.examination.is_served_in_full = true;
  std::vector<TrialResult> results(100, healthy);
  results[0].examination.disagreements = {{Disagreement::Kind::kFalseAlarm, "", "inspect"},
                                          {Disagreement::Kind::kFalseAlarm, "", "export"}};
  EXPECT_THAT(FailuresOf(results), IsEmpty());
  results[1] = DecodeResult(Encode(results[0]));
  results[2].examination.disagreements = {{Disagreement::Kind::kFalseSafe, "", "rescue"}};
  EXPECT_THAT(FailuresOf(results),
              ElementsAre("false_safe on 1 store", "false_alarm on 2 of 100 stores"));
  healthy.error = "no answer";
  EXPECT_THAT(FailuresOf({healthy}), ElementsAre("no complete result for 1 of 1 trial"));
}

TEST(CrosscheckUseTest, ACopyMustAssignAndDeliverTheSequencesOfItsOriginal) {
  Truth truth = HealthyStore();
  truth.source.uses[kOrders] = {{4}, {{"C", {3, 4}}}};
  Starts output = truth.source;
  EXPECT_THAT(JudgeRewrite(truth, WrittenWith(0), output), IsEmpty());
  for (const Use& use : {Use{{3}, {{"C", {3, 4}}}}, Use{{4}, {{"C", {3}}}}, Use{{4}, {}}}) {
    output.uses[kOrders] = use;
    EXPECT_THAT(KindsOf(JudgeRewrite(truth, WrittenWith(0), output)), ElementsAre("false_safe"));
  }
}

TEST(CrosscheckReturnTest, AMessageThatHadReturnedMayBeSetAsideButNotDropped) {
  Truth truth = HealthyStore();
  Rewritten report = WrittenWith(0);
  report.saved = {ExportOf(ThreeOrders()).lines[1]};
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, {WithoutOrder(2)})), ElementsAre("false_safe"));
  truth.before.streams[kOrders].messages[2].has_returned = true;
  EXPECT_THAT(JudgeRewrite(truth, report, {WithoutOrder(2)}), IsEmpty());
  report.saved.clear();
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, {WithoutOrder(2)})), ElementsAre("false_safe"));
}

TEST(CrosscheckReturnTest, AnotherServerMayRemoveOnlyAFinishedJobThatHasReturned) {
  Truth truth = {WithoutOrder(2), {ThreeOrders()}};
  Rewritten report = WrittenWith(1);
  report.named_streams = {kOrders};
  report.is_for_other_server = true;
  EXPECT_FALSE(JudgeRewrite(truth, report, {WithoutOrder(2)}).empty());
  truth.source.first.streams[kOrders].is_queue = true;
  EXPECT_THAT(JudgeRewrite(truth, report, {WithoutOrder(2)}), IsEmpty());
  EXPECT_FALSE(JudgeRewrite(truth, report, {WithoutOrder(3)}).empty());
  report.is_for_other_server = false;
  EXPECT_FALSE(JudgeRewrite(truth, report, {WithoutOrder(2)}).empty());
}

// The parameter tells whether message 2 had returned, and was set aside.
class CrosscheckCopyTest : public testing::TestWithParam<bool> {
 protected:
  CrosscheckCopyTest() {
    Stream& stream = truth_.source.first.streams[kOrders];
    stream.last = truth_.before.streams[kOrders].last = 9;
    stream.rules = R"({"max_msgs":30})";
    stream.backlogs["C"].ahead = {2, 3};
    stream.consumers["C"] = "0 deliveries, 0 unacknowledged, 2 messages ahead";
    truth_.before.streams[kOrders].consumers["C"].clear();
    truth_.source.uses[kOrders] = {{10}, {{"C", {2, 3, 10}}}};
    output_ = truth_.source;
    if (!GetParam()) return;
    truth_.before.streams[kOrders].messages[2].has_returned = true;
    report_.saved = {ExportOf(ThreeOrders()).lines[1]};
    copy().messages.erase(2);
    copy().consumers["C"] = "0 deliveries, 0 unacknowledged, 1 message ahead";
    output_.uses[kOrders] = {{10}, {{"C", {3, 10}}}};
  }

  Stream& copy() { return output_.first.streams[kOrders]; }
  std::vector<std::string> Judged() {
    return KindsOf(JudgeRewrite(truth_, report_, output_, &counts_));
  }

  Truth truth_ = HealthyStore();
  Rewritten report_ = WrittenWith(0);
  Starts output_;
  UseCounts counts_;
};

INSTANTIATE_TEST_SUITE_P(SetAside, CrosscheckCopyTest, testing::Bool());

TEST_P(CrosscheckCopyTest, ARightCopyIsComparedAndPasses) {
  EXPECT_THAT(Judged(), IsEmpty());
  EXPECT_EQ(counts_.compared, 1U);
  copy().appends = true;
  EXPECT_THAT(Judged(), IsEmpty());
  EXPECT_EQ(counts_.skipped, 1U);
}

TEST_P(CrosscheckCopyTest, AConsumerMustNotSkipMessages) {
  copy().consumers["C"] = "0 deliveries, 0 unacknowledged, 0 messages ahead";
  EXPECT_THAT(Judged(), ElementsAre("wrong_message"));
}

TEST_P(CrosscheckCopyTest, TheLimitsMustNotDiffer) {
  copy().rules = "{}";
  EXPECT_THAT(Judged(), ElementsAre("wrong_message"));
}

TEST_P(CrosscheckCopyTest, TheLastSequenceMustNotFall) {
  copy().last = 3;
  EXPECT_THAT(Judged(), ElementsAre("wrong_message"));
}

TEST_P(CrosscheckCopyTest, NewMessagesMustNotReuseSequences) {
  output_.uses[kOrders].published = {4};
  EXPECT_THAT(Judged(), ElementsAre("false_safe"));
}

TEST_P(CrosscheckCopyTest, TheLastSequenceMustNotRise) {
  copy().last = 1000;
  output_.uses[kOrders] = {{1001}, {{"C", {}}}};
  EXPECT_THAT(Judged(), ElementsAre("wrong_message"));
}

TEST_P(CrosscheckCopyTest, ACopyMustHaveBeenUsed) {
  output_.uses.clear();
  EXPECT_THAT(Judged(), ElementsAre("false_safe"));
}

TEST(CrosscheckUseTest, ARunThatSkipsMostStreamsFails) {
  TrialResult result{"single-1", "single"};
  result.examination.uses = {20, 40};
  EXPECT_THAT(FailuresOf({result}), IsEmpty());
  result.examination.uses = {19, 40};
  EXPECT_THAT(FailuresOf({DecodeResult(Encode(result))}),
              ElementsAre(HasSubstr("only 19 compared")));
}

TEST(CrosscheckTest, ARepetitionMustBeReportedAndExcusesNoOtherAlarm) {
  Truth truth = HealthyStore();
  truth.repeating["$G/COPY"] = true;
  EXPECT_THAT(KindsOf(JudgeInspect(truth, {0})), ElementsAre("false_safe"));
  EXPECT_THAT(JudgeInspect(truth, {1}), IsEmpty());
  EXPECT_THAT(KindsOf(JudgeExport(truth, ExportOf(ThreeOrders(), 1))), ElementsAre("false_alarm"));
  Rewritten report = WrittenWith(1);
  report.named_streams = {"$G/COPY"};
  EXPECT_THAT(JudgeRewrite(truth, report, {ThreeOrders()}), IsEmpty());
  report.named_streams.insert(kOrders);
  EXPECT_THAT(KindsOf(JudgeRewrite(truth, report, {ThreeOrders()})), ElementsAre("false_alarm"));
}

TEST(CrosscheckTest, AMergeMayAddWithAWarningButNeverLose) {
  Rewritten report = WrittenWith(0);
  EXPECT_THAT(JudgeMerge(ThreeOrders(), report, ThreeOrders()), IsEmpty());
  EXPECT_THAT(KindsOf(JudgeMerge(ThreeOrders(), report, WithoutOrder(2))),
              ElementsAre("false_safe"));
  EXPECT_THAT(KindsOf(JudgeMerge(WithoutOrder(2), report, ThreeOrders())),
              ElementsAre("wrong_message"));
  report.exit_code = 1;
  report.named_streams = {kOrders};
  EXPECT_THAT(JudgeMerge(WithoutOrder(2), report, ThreeOrders()), IsEmpty());
  EXPECT_THAT(KindsOf(JudgeMerge(ThreeOrders(), report, WithoutOrder(2))),
              ElementsAre("wrong_message"));
}

TEST(CrosscheckTest, AMergeMustKeepOrSaveWhatAnAccidentHasRemoved) {
  Rewritten report = WrittenWith(0);
  EXPECT_THAT(KindsOf(JudgeMerge(WithoutOrder(2), report, WithoutOrder(2), ThreeOrders())),
              ElementsAre("false_safe"));
  report.saved = {{kOrders, 2}};
  EXPECT_THAT(JudgeMerge(WithoutOrder(2), report, WithoutOrder(2), ThreeOrders()), IsEmpty());
}

TEST(CrosscheckBackupTest, OnlyAMessageThatHadReturnedMayBeMarkedWithDoubt) {
  Truth truth = HealthyStore();
  truth.returned_earlier = Truth{WithoutOrder(2), {ThreeOrders()}}.Returned();
  Exported exported = ExportOf(ThreeOrders());
  exported.lines[1].has_doubt = true;
  EXPECT_THAT(JudgeExport(truth, exported), IsEmpty());
  exported.lines[2].has_doubt = true;
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("false_alarm"));
  exported.lines[2].has_doubt = false;
  exported.lines[1].message.payload = Digest("another order");
  EXPECT_THAT(KindsOf(JudgeExport(truth, exported)), ElementsAre("wrong_message"));
}

}  // namespace
}  // namespace atrest::crosscheck
