#include "harness/conformance/decide/policy/difference.h"

#include <gtest/gtest.h>

#include "harness/conformance/decide/policy/decision.h"

namespace atrest::policy {
namespace {

using verdict::Rule;

TEST(DifferenceTest, ItIsWeighedByWhoIsWrongAndHowAlikeTheServersAre) {
  using enum Rule;
  const Blame right;
  const Blame known{"acked and lost", {"js-21"}};
  const Blame wrong{.finding = "acked and lost", .is_on_record = false};
  const Kinship fork{.has_baseline = true};
  const Kinship upgrade{.has_baseline = true, .is_same_release = false};
  const Kinship other_blocks{.has_baseline = true, .has_same_blocks = false};
  const Kinship releases{.is_same_release = false};
  const auto rule = [](const Blames& blames, const Kinship& kinship) {
    const Sides sides{blames, kinship};
    return RuleOfRepeated(verdict::Kind::kFail, {5, 5, 0, 5}, &sides);
  };
  EXPECT_EQ(rule({right, right}, fork), kRegression);
  EXPECT_EQ(rule({known, right}, fork), kImprovement);
  EXPECT_EQ(rule({known, wrong}, fork), kRegression);
  const Blame harmed{.finding = "the stream is lost", .is_on_record = false, .has_new_harm = true};
  EXPECT_EQ(rule({harmed, known}, fork), kImprovement);
  EXPECT_EQ(rule({harmed, wrong}, fork), kRegression);
  EXPECT_EQ(rule({known, known}, fork), kRegression);
  EXPECT_EQ(rule({known, {.is_decided = false}}, fork), kRegression);
  EXPECT_EQ(rule({wrong, {.finding = "panic", .has_new_harm = true}}, upgrade), kRegression);
  EXPECT_EQ(rule({known, right}, {}), kRegression);
  EXPECT_EQ(rule({right, right}, upgrade), kOtherRelease);
  EXPECT_EQ(rule({right, known}, upgrade), kRegression);
  EXPECT_EQ(rule({known, wrong}, upgrade), kRegression);
  EXPECT_EQ(rule({right, known}, other_blocks), kOtherRelease);
  EXPECT_EQ(rule({right, wrong}, other_blocks), kRegression);
  EXPECT_EQ(rule({right, known}, releases), kOtherRelease);
  EXPECT_EQ(rule({wrong, right}, releases), kRegression);
}

}  // namespace
}  // namespace atrest::policy
