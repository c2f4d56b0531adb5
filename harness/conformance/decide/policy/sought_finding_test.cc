// A saved regression seeks one finding, whatever else two builds share.
#include "harness/conformance/decide/policy/sought_finding.h"

#include <gtest/gtest.h>

#include "harness/conformance/decide/policy/testing/losses.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

verdict::Kind KindWhenSought(const SoughtFinding& sought, Verdict verdict) {
  NarrowToFinding(sought, verdict);
  return verdict.kind;
}

TEST(SoughtFindingTest, OnlyTheFindingThatTheBaselineLacksIsSought) {
  const Verdict baseline = VerdictThatLoses({1}, "A");
  Verdict own = baseline;
  own.survey = VerdictThatLoses({2}, "B", 7).findings;
  const auto sought = DistinguishingFinding(own.findings.front(), own, baseline);
  ASSERT_TRUE(sought);
  EXPECT_EQ(sought->finding.impacts.front().stream, "B");
  EXPECT_EQ(KindWhenSought(*sought, own), verdict::Kind::kFail);
  EXPECT_EQ(KindWhenSought(*sought, baseline), verdict::Kind::kPass);
  EXPECT_FALSE(DistinguishingFinding(own.findings.front(), own, own));
}

TEST(SoughtFindingTest, TheSameLossAfterAnotherChangeIsAnotherBug) {
  Verdict own = VerdictThatLoses({2}, "A", 6);
  Verdict later = VerdictThatLoses({2}, "A", 10);
  later.changes = {6, 10};
  const auto race = DistinguishingFinding(own.findings.front(), own, {});
  ASSERT_TRUE(race);
  EXPECT_EQ(KindWhenSought(*race, later), verdict::Kind::kPass);
  EXPECT_EQ(KindWhenSought(*race, VerdictThatLoses({3}, "A", 7)), verdict::Kind::kFail);
  own.findings.front().recurrence = {.seen = 8, .attempts = 8};
  const auto steady = DistinguishingFinding(own.findings.front(), own, {});
  ASSERT_TRUE(steady);
  EXPECT_NE(KindWhenSought(*steady, VerdictThatLoses({2}, "A", 3)), verdict::Kind::kFail);
}

TEST(SoughtFindingTest, ABuildThatFailsBeforeTheFindingGivesNoAnswer) {
  const Verdict own = VerdictThatLoses({2});
  const auto sought = DistinguishingFinding(own.findings.front(), own, {});
  ASSERT_TRUE(sought);
  Verdict early;
  early.kind = verdict::Kind::kFail;
  early.primary = {.symptom = "must start", .step = 1};
  EXPECT_EQ(KindWhenSought(*sought, early), verdict::Kind::kUndecided);
}

}  // namespace
}  // namespace atrest::policy
