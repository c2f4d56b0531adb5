#include "harness/scenario/verdict/check.h"

#include <gtest/gtest.h>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {
namespace {

TEST(CheckTest, ASavedFindingKeepsItsCheck) {
  EXPECT_EQ(CheckNamed(NameOf(Check::kFinalState)), Check::kFinalState);
  EXPECT_FALSE(CheckNamed("unknown"));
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
