#include "harness/conformance/policy/difference.h"

#include <gtest/gtest.h>

#include "harness/conformance/policy/decision.h"

namespace atrest::policy {
namespace {

using verdict::Rule;

Rule RuleOfDifference(Gravity gravity, verdict::Recurrence made, const Sides& sides = {}) {
  return RuleOf(Failure(DecideDifference({.recurrence = made}, gravity, sides)), {});
}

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
    return RuleOfDifference(Gravity::kAnswer, {4, 4, 0, 5}, {blames, kinship});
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

TEST(DifferenceTest, HarmCountsOnceAFaultTwiceAndAnAnswerOnlyIfItIsSteady) {
  using enum Gravity;
  EXPECT_EQ(RuleOfDifference(kHarm, {1, 5, 0, 20}), Rule::kRegression);
  EXPECT_EQ(RuleOfDifference(kFault, {1, 5, 0, 0}), Rule::kFlaky);
  EXPECT_EQ(RuleOfDifference(kFault, {2, 5, 0, 20}), Rule::kRegression);
  EXPECT_EQ(RuleOfDifference(kAnswer, {3, 5, 0, 5}), Rule::kFlaky);
  EXPECT_EQ(RuleOfDifference(kAnswer, {4, 5, 0, 5}), Rule::kRegression);
  EXPECT_EQ(RuleOfDifference(kResult, {1, 2}, {.kinship = {.is_same_release = false}}), Rule::kNew);
}

TEST(DifferenceTest, TheRarerHarmIsTheMoreOftenTheBaselineMustLackIt) {
  using enum Gravity;
  EXPECT_EQ(RuleOfDifference(kHarm, {1, 5, 0, 19}), Rule::kUnanswered);
  EXPECT_EQ(RuleOfDifference(kHarm, {4, 5, 0, 9}), Rule::kUnanswered);
  EXPECT_EQ(RuleOfDifference(kHarm, {4, 5, 0, 10}), Rule::kRegression);
  EXPECT_EQ(RuleOfDifference(kHarm, {5, 5, 0, 5}), Rule::kRegression);
  EXPECT_EQ(RuleOfDifference(kHarm, {5, 5, 1, 1}), Rule::kBaseline);
}

TEST(DifferenceTest, WhatHasNotBeenExaminedIsUndecided) {
  EXPECT_EQ(RuleOfDifference(Gravity::kHarm, {1, 1}), Rule::kUnanswered);
  EXPECT_EQ(RuleOfDifference(Gravity::kFault, {1, 1}), Rule::kUnanswered);
  EXPECT_EQ(RuleOfDifference(Gravity::kAnswer, {}), Rule::kUnanswered);
  EXPECT_EQ(RuleOfDifference(Gravity::kAnswer, {0, 1}), Rule::kUnanswered);
}

}  // namespace
}  // namespace atrest::policy
