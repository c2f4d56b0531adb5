// The names that the lists of other releases give to failures.
#include "harness/conformance/decide/policy/defect_record.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::policy {
namespace {

class DefectRecordTest : public testing::Test {
 protected:
  static DefectRecord RecordOf(const std::vector<std::string>& texts,
                               const std::string& release = "") {
    suite::ScorecardRules rules;
    rules.defects = {{.id = "js-1"}, {.id = "js-2"}};
    rules.defects.front().releases = {suite::ReleaseRange::Parse("2.10.0..2.11.5").value()};
    std::vector<KnownFailures> lists;
    for (const std::string& text : texts) {
      lists.push_back(KnownFailures::Parse("list", text).value());
      lists.back().set_origin(KnownFailures::Origin::kOtherRelease);
      lists.back().ResolveDefects(rules);
    }
    return {rules, lists, release};
  }

  static verdict::Verdict Named(const DefectRecord& record, const std::string& scenario,
                                const std::string& symptom) {
    verdict::Verdict verdict;
    verdict.scenario = scenario;
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = {.symptom = symptom, .count = 4};
    verdict.findings = {{.oracle = verdict::Oracle::kDisk,
                         .requirement = "H-names",
                         .symptom = "clear",
                         .suite = verdict::Suite::kHardening}};
    record.Name(verdict);
    return verdict;
  }

  const std::string first_ = "# One: docs/server-defects.md#js-1\n";
  const std::string second_ = "# Two: docs/server-defects.md#js-2\n";
};

TEST_F(DefectRecordTest, ANameExcusesNothing) {
  const verdict::Verdict verdict =
      Named(RecordOf({first_ + "a - lost messages=3 must-fail\n", second_ + "* H-names clear\n"}),
            "a", "lost");
  EXPECT_EQ(verdict.primary.defect, "js-1");
  EXPECT_EQ(verdict.findings.front().defect, "js-2");
  EXPECT_EQ(verdict.primary.known + verdict.findings.front().known, "");
}

TEST_F(DefectRecordTest, TheNearestListDecides) {
  EXPECT_EQ(Named(RecordOf({second_ + "a - lost must-fail\n", first_ + "a - lost must-fail\n"}),
                  "a", "lost")
                .primary.defect,
            "js-2");
}

TEST_F(DefectRecordTest, AnotherScenarioOrSymptomHasNoName) {
  const DefectRecord record = RecordOf({first_ + "a - lost must-fail\n"});
  EXPECT_EQ(Named(record, "b", "lost").primary.defect, "");
  EXPECT_EQ(Named(record, "a", "changed").primary.defect, "");
}

TEST_F(DefectRecordTest, ADefectOfOtherReleasesIsLabelledAsReturned) {
  const auto label = [&](const std::string& release) {
    const DefectRecord record = RecordOf({first_ + "a - lost must-fail\n"}, release);
    return verdict::DefectLabel(Named(record, "a", "lost").primary);
  };
  EXPECT_EQ(label("2.11.5"), "js-1");
  EXPECT_EQ(label(""), "js-1");
  EXPECT_TRUE(label("2.14.5").starts_with("js-1, which this release should not have"));
}

TEST_F(DefectRecordTest, KnowsWhichScenariosDependOnARace) {
  const DefectRecord record = RecordOf({first_ + "a - lost may-pass\nb - lost must-fail\n"});
  EXPECT_TRUE(record.IsRace("a", "js-1"));
  EXPECT_FALSE(record.IsRace("a", "js-2"));
  EXPECT_FALSE(record.IsRace("b", "js-1"));
}

}  // namespace
}  // namespace atrest::policy
