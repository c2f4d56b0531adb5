#include "harness/scenario/verdict/check.h"

#include <gtest/gtest.h>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {
namespace {

TEST(SuiteProfileTest, AVersionHasWhatCameUpToIt) {
  const SuiteProfile profile = SuiteProfile::Of("0.6.1");
  EXPECT_TRUE(profile.Has(Check::kRefusal));
  EXPECT_FALSE(profile.Has(Check::kReportedState));
  EXPECT_TRUE(profile.Has(SuiteFeature::kSurvey));
  EXPECT_FALSE(profile.Has(SuiteFeature::kEvidenceOfOwnFormats));
  EXPECT_TRUE(profile.HasWorkload("crash/jetstream/old_blocks"));
  EXPECT_FALSE(profile.HasWorkload("crash/jetstream/mirror/always"));
  EXPECT_FALSE(SuiteProfile().Within(profile).Has(Check::kReportedState));
  EXPECT_TRUE(SuiteProfile::Of("0.1").Has(Check::kFiles));
  for (const char* newer : {"", "0.10", "1.0", "ours"})
    EXPECT_TRUE(SuiteProfile::Of(newer).Has(Check::kReportedState)) << newer;
}

TEST(SuiteProfileTest, ASavedFindingKeepsItsCheckOrElseItsVersion) {
  EXPECT_EQ(SavedCheck(NameOf(Check::kFinalState), ""), Check::kFinalState);
  for (const char* version : {"0.2", "0.3", "0.6", "0.7"})
    EXPECT_EQ(FirstSuiteOf(SavedCheck("", version).value_or(Check::kFinalState)), version);
  EXPECT_FALSE(SavedCheck("unknown", "0.2"));
}

TEST(LossOfEffectTest, ALossFollowsFromTheEffectAlsoAfterItIsCorrected) {
  Finding finding{.oracle = Oracle::kModel, .impacts = {{Effect::kMessagesNotFound}}};
  CiteByDefault("J-kept", finding);
  EXPECT_EQ(HarmOf(finding), Harm::kLoss);
  finding.impacts = {{Effect::kWrongAnswer},
                     {.effect = Effect::kMessagesLost, .may_be_late = true}};
  EXPECT_EQ(HarmOf(finding), Harm::kNone);
  finding.impacts.push_back({Effect::kConsumerLost});
  EXPECT_EQ(HarmOf(finding), Harm::kLoss);
}

}  // namespace
}  // namespace atrest::verdict
