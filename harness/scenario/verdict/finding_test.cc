// What a finding costs, under the shipped register of requirements.
#include "harness/scenario/verdict/finding.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::verdict {
namespace {

TEST(FindingTest, OnlyAnOracleThatReadsFilesHasTheHarmOfItsRequirement) {
  const struct {
    Finding finding;
    Harm harm;
    bool is_readable_payload;
  } cases[] = {
      {{Oracle::kDisk, {}, "D-01"}, Harm::kExposure, true},
      {{Oracle::kDisk, {}, "D-10"}, Harm::kExposure, true},
      {{Oracle::kDisk, {}, "J-encrypted"}, Harm::kExposure, true},
      {{Oracle::kCrash, {}, "P4-no-plaintext"}, Harm::kExposure, true},
      {{Oracle::kDisk, {}, "H-plaintext-copy"}, Harm::kExposure, false},
      {{Oracle::kDisk, {}, "H-js-converted"}, Harm::kExposure, false},
      {{Oracle::kExperiment, {}, "H-key-on-disk"}, Harm::kExposure, false},
      {{Oracle::kDisk, {}, "J-acked-stored"}, Harm::kLoss, false},
      {{Oracle::kCrash, {}, "P1-acked"}, Harm::kLoss, false},
      {{Oracle::kDisk, {}, "K-nonce-counter"}, Harm::kNone, false},
      {{Oracle::kDisk, {}, "a requirement of the user's"}, Harm::kNone, false},
      {{Oracle::kExpectation, {}, "D-01"}, Harm::kNone, false},
      {{.oracle = Oracle::kModel, .requirement = "D-01", .harm = Harm::kLoss}, Harm::kLoss, false},
      {{.oracle = Oracle::kDisk, .requirement = "D-01", .harm = Harm::kNone}, Harm::kNone, false},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(NameOf(each.finding.oracle) + (" " + each.finding.requirement));
    EXPECT_EQ(HarmOf(each.finding), each.harm);
    EXPECT_EQ(IsReadablePayload(each.finding), each.is_readable_payload);
  }
}

TEST(FindingTest, TheRequirementOfTheScenarioLendsNoHarm) {
  Finding finding{Oracle::kDisk};
  CiteByDefault("D-01", finding);
  EXPECT_EQ(finding.requirement, "D-01");
  EXPECT_FALSE(IsReadablePayload(finding));
}

TEST(FindingTest, PeopleGetTheMembersAndListsGetTheMessage) {
  const Finding finding = Contrast(Oracle::kExperiment, "H-x", "log", "no copy", "a copy");
  EXPECT_EQ(finding.message, "log: expected no copy, seen a copy");
  EXPECT_EQ(Summary(finding), "Expected: no copy; seen: a copy");
  EXPECT_EQ(Summary({.message = "a is expected, but b"}), "a is expected, but b");
}

TEST(RequirementTraitsTest, WhatTheSearchFindsIsAnExposure) {
  ASSERT_TRUE(std::ranges::is_sorted(AllRequirementTraits(), {}, &RequirementTraits::id));
  for (const RequirementTraits& traits : AllRequirementTraits())
    EXPECT_TRUE(traits.searches_for == Sought::kNothing || traits.harm == Harm::kExposure)
        << traits.id;
  EXPECT_TRUE(TraitsOf("D-07").needs_format);
  EXPECT_FALSE(TraitsOf("D-01").needs_format);
  EXPECT_EQ(TraitsOf("K-of-a-user").suite, Suite::kCompatibility);
}

}  // namespace
}  // namespace atrest::verdict
