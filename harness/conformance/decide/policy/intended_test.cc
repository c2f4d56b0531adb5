// What a line accepts as an intended regression, and what it does not.
#include "harness/conformance/decide/policy/intended.h"

#include <gtest/gtest.h>

#include <utility>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/testing/losses.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

bool LineAccepts(const std::string& line, Verdict verdict) {
  AcceptIntended(ParseIntended(line).value(), {}, verdict);
  return RegressionsOf(verdict, {}).empty();
}

TEST(IntendedTest, TheAdvisedLineAcceptsItsRegressionAndNothingWorse) {
  verdict::RunSummary run;
  run.verdicts = {VerdictThatLoses({2, 3})};
  ASSERT_EQ(LineToAccept(run), "keys/rotation@1:messages_lost=2");
  const std::string line = LineToAccept(run) + " # The old key is no longer supported.\r\n";
  EXPECT_TRUE(LineAccepts(line, VerdictThatLoses({2, 3})));
  EXPECT_FALSE(LineAccepts(line, VerdictThatLoses({2, 3, 4})));
  Verdict other = VerdictThatLoses({2, 3});
  other.survey = VerdictThatLoses({1}, "B").findings;
  EXPECT_FALSE(LineAccepts(line, other));
  other = VerdictThatLoses({2, 3});
  other.scenario = "keys/wrong_key";
  EXPECT_FALSE(LineAccepts(line, other));
  other = VerdictThatLoses({2, 3});
  other.findings[0].impacts[0].effect = verdict::Effect::kStreamLost;
  EXPECT_FALSE(LineAccepts(line, other));
}

TEST(IntendedTest, ALineDoesNotAcceptTheSameHarmAfterAnotherChange) {
  verdict::RunSummary run;
  run.verdicts = {VerdictThatLoses({2}, "A", 9)};
  Verdict sooner = VerdictThatLoses({2}, "A", 6);
  run.verdicts[0].changes = sooner.changes = {6, 10};
  ASSERT_EQ(LineToAccept(run), "keys/rotation@10:messages_lost=1");
  EXPECT_FALSE(LineAccepts(LineToAccept(run) + " # why", sooner));
  EXPECT_TRUE(LineAccepts("keys/*:messages_lost=1 # why", sooner));
}

TEST(IntendedTest, ALineMustNameWhatTheReadsAfterTheFailureHaveFound) {
  verdict::RunSummary run;
  Verdict& failed = run.verdicts.emplace_back(VerdictThatLoses({2, 3}));
  failed.survey = std::exchange(failed.findings, {});
  failed.kind = verdict::Kind::kFail;
  failed.primary = failed.survey[0];
  failed.primary.impacts = {{verdict::Effect::kConsumerLost, "A", "C"}};
  EXPECT_FALSE(LineAccepts("keys/rotation:consumer_lost=1 # why", failed));
  EXPECT_EQ(LineToAccept(run), "keys/rotation@1:consumer_lost=1 keys/rotation@1:messages_lost=2");
  EXPECT_TRUE(LineAccepts(LineToAccept(run) + " # why", failed));
}

TEST(IntendedTest, ALineNeedsItsHarmAndAReason) {
  for (const char* line : {"", "a:b=1", "a:b=1 # ", "a:b=1 # REASON", "# why", "a:b # why",
                           "a:b=1x # why", "a:b=99999999999999999999 # why"})
    EXPECT_FALSE(ParseIntended(line).ok()) << line;
  EXPECT_EQ(ParseIntended("a:b=1 c/*:d=2 # see #12").value().back().reason, "see #12");
}

}  // namespace
}  // namespace atrest::policy
