#include "harness/conformance/oracles/exhaustive/effects.h"

#include <gtest/gtest.h>

namespace atrest::enumeration {
namespace {

StepEvidence Between(Gauge before, Gauge after) {
  return {.is_gauged = true, .before = std::move(before), .after = std::move(after)};
}

TEST(StepEffectsTest, ACompactionMustShrinkTheBlockThatItHasFilled) {
  const auto compacted = [](Gauge::Blocks blocks) {
    return HasTakenEffect(StepEffect::kShrinksBlock,
                          Between({0, {{"", {1, 1, 0}}}}, {1, {{"", blocks}}}));
  };
  EXPECT_EQ(compacted({1, 1, 80}), true);
  EXPECT_EQ(compacted({1, 1, 2'130'200}), false);
  EXPECT_EQ(compacted({1, 2, 80}), false);  // The full block was removed instead.
}

TEST(StepEffectsTest, WhatTheTargetHidesIsNotConfirmed) {
  EXPECT_EQ(HasTakenEffect(StepEffect::kShrinksBlock, Between({0}, {1})), std::nullopt);
  EXPECT_EQ(HasTakenEffect(StepEffect::kClosesBlock, Between({0}, {5})), std::nullopt);
  EXPECT_EQ(HasTakenEffect(StepEffect::kRemoves, Between({5}, {})), std::nullopt);
}

TEST(StepEffectsTest, AnAcceptedRequestIsNotYetAnEffect) {
  for (const StepEffect effect :
       {StepEffect::kStores, StepEffect::kClosesBlock, StepEffect::kShrinksBlock,
        StepEffect::kTrims, StepEffect::kLapses, StepEffect::kReplaces, StepEffect::kRemoves,
        StepEffect::kEvicts, StepEffect::kDelivers})
    EXPECT_EQ(HasTakenEffect(effect, Between({0}, {0})), false);
  EXPECT_EQ(HasTakenEffect(StepEffect::kReplaces, Between({2}, {3})), false);
  EXPECT_EQ(HasTakenEffect(StepEffect::kReplaces, Between({2}, {2})), true);
  EXPECT_EQ(HasTakenEffect(StepEffect::kIsAccepted, {.is_accepted = false}), false);
}

}  // namespace
}  // namespace atrest::enumeration
