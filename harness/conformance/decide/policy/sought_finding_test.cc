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
