#include "harness/scenario/verdict/weight.h"

#include <gtest/gtest.h>

namespace atrest::verdict {
namespace {

using enum Suite;
using enum Level;

constexpr Asked In(Suite suite) { return {suite, false, false}; }
constexpr Asked About(Suite suite) { return {suite, true, false}; }
constexpr Asked ByOracles(Suite suite) { return {suite, false, true}; }
constexpr Asked AboutByOracles(Suite suite) { return {suite, true, true}; }

TEST(WeightTest, AnswersCountInTheSuiteThatAsks) {
  struct {
    Suite found_for;
    Level level;
    Asked asked;
    bool counts;
  } const cases[] = {
      {kConformance, kMust, In(kConformance), true},
      {kConformance, kShould, In(kConformance), false},
      {kConformance, kShould, About(kConformance), true},
      {kConformance, kMust, ByOracles(kCompatibility), false},
      {kCompatibility, kMust, In(kCompatibility), false},
      {kCompatibility, kMust, ByOracles(kCompatibility), true},
      {kCompatibility, kMust, AboutByOracles(kHardening), false},
      {kHardening, kMust, ByOracles(kHardening), false},
      {kHardening, kMust, About(kHardening), false},
      {kHardening, kShould, AboutByOracles(kHardening), true},
  };
  for (const auto& each : cases) {
    EXPECT_EQ(CountsAmongAnswers(each.found_for, each.level, each.asked), each.counts)
        << NameOf(each.found_for) << ' ' << NameOf(each.level) << " in "
        << NameOf(each.asked.suite);
  }
}

TEST(WeightTest, BytesOnDiskCountByTheirRequirement) {
  struct {
    const char* requirement;
    Level level;
    Asked asked;
    bool counts;
  } const cases[] = {
      {"D-01", kMust, In(kConformance), true},
      {"", kMust, In(kConformance), true},
      {"K-acked-stored", kMust, In(kConformance), true},
      {"K-derivation", kMust, In(kConformance), false},
      {"K-derivation", kMust, About(kConformance), true},
      {"K-derivation", kMust, In(kCompatibility), true},
      {"K-derivation", kShould, In(kCompatibility), false},
      {"K-derivation", kShould, About(kCompatibility), true},
      {"K-derivation", kInfo, About(kCompatibility), false},
      {"K-derivation", kMust, In(kHardening), true},
      {"K-nonce-counter", kMust, In(kCompatibility), true},
      {"K-nonce-counter", kMust, In(kHardening), false},
      {"K-nonce-counter", kMust, About(kHardening), true},
      {"H-nonce-reuse", kMust, In(kConformance), false},
      {"H-nonce-reuse", kMust, In(kHardening), true},
  };
  for (const auto& each : cases) {
    EXPECT_EQ(CountsOnDisk(each.requirement, each.level, each.asked), each.counts)
        << each.requirement << ' ' << NameOf(each.level) << " in " << NameOf(each.asked.suite);
  }
}

TEST(WeightTest, WhatIsAskedOfAnyStoreIsAskedByConformance) {
  EXPECT_EQ(SuiteOf("K-stored-sent"), kConformance);
  EXPECT_EQ(SuiteOf("K-derivation"), kCompatibility);
  EXPECT_EQ(SuiteOf("H-replay"), kHardening);
  EXPECT_EQ(SuiteOf("D-01"), kConformance);
}

}  // namespace
}  // namespace atrest::verdict
