#include "harness/conformance/cases/suite/scorecard_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "reference/env/mem_file_system.h"

namespace atrest::suite {
namespace {

// Loads a register whose only defect has these further members.
Result<ScorecardRules> RegisterWith(const std::string& members) {
  env::MemFileSystem files;
  const std::string text = R"([{"id": "my-1", "cost": "other", "summary": "A")" + members + "}]";
  EXPECT_TRUE(files.MakeDirectories("/tree/scenarios").ok());
  EXPECT_TRUE(env::WriteWhole(files, "/tree/scenarios/defects.json", AsBytes(text)).ok());
  return ScorecardRules::Load(files, "/tree");
}

Defect DefectWith(const std::string& members) { return RegisterWith(members).value().defects[0]; }

TEST(DefectRegisterTest, ADefectAffectsTheReleasesInItsRanges) {
  const Defect defect = DefectWith(R"(, "releases": ["2.9.10", "2.10.9..2.12.15", "2.15.1.."])");
  for (const char* release : {"2.9.10", "2.10.9", "2.10.27", "2.12.15", "2.15.1", "3.0.0",
                              "nats-server: v2.11.0", "2.16.0-RC.1"})
    EXPECT_TRUE(defect.Affects(release)) << release;
  for (const char* release :
       {"2.9.9", "2.9.11", "2.10.8", "2.12.16", "2.15.0", "0.25.6", "", "development build"})
    EXPECT_FALSE(defect.Affects(release)) << release;
}

TEST(DefectRegisterTest, ARegisterWithoutRangesKeepsItsTextAndRulesOutNoRelease) {
  const Defect defect = DefectWith(R"(, "affects": "our builds since May")");
  EXPECT_EQ(defect.affects, "our builds since May");
  EXPECT_TRUE(defect.Affects("1.2.3"));
  EXPECT_TRUE(defect.Affects(""));
}

TEST(DefectRegisterTest, TheRangesAndTheConditionStandInForAMissingText) {
  EXPECT_EQ(DefectWith(R"(, "releases": ["1.0.0", "1.2.0.."], "condition": "on XFS")").affects,
            "1.0.0, 1.2.0.. (on XFS)");
}

TEST(DefectRegisterTest, AMalformedRangeIsNamedInTheError) {
  for (const std::string range : {"", "all", "2.10", "v2.10.0", "..2.10.0", "2.11.0..2.10.0",
                                  "2.10.0...", "2.10.0..2.11", "2.10.0..2.11.0..", "2.10.0 "}) {
    const auto rules = RegisterWith(R"(, "releases": [")" + range + "\"]");
    ASSERT_FALSE(rules.ok()) << range;
    EXPECT_THAT(rules.status().message(), testing::HasSubstr('"' + range + "\" is not a range"));
  }
}

TEST(DefectRegisterTest, AListThatWasCopiedBeforeItCitedIdsStillFindsItsDefect) {
  const ScorecardRules rules = RegisterWith(R"(, "reasons": ["It loses data"])").value();
  EXPECT_NE(rules.DefectOf("Anything: " + rules.page + "#my-1"), nullptr);
  EXPECT_NE(rules.DefectOf("It loses data: " + rules.page), nullptr);
  EXPECT_EQ(rules.DefectOf("Anything: " + rules.page + "#my-10"), nullptr);
}

}  // namespace
}  // namespace atrest::suite
