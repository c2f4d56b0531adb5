// Which failures of a scenario file are the bug that it asks about.
#include "harness/conformance/tasks/replay/file_question.h"

#include <gtest/gtest.h>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/exit_code.h"

namespace atrest::answer {
namespace {

class FileQuestionTest : public testing::Test {
 protected:
  FileQuestionTest() { scenario_.requirements = {"H-secret-in-log"}; }

  int Answer() {
    verdict::RunSummary summary;
    policy::ExitWithAnswer(summary);
    const policy::Question question{.kind = policy::Question::Kind::kBug,
                                    .cited = scenario_.requirements};
    summary.verdicts = {policy::Decide(verdict_, {}, question)};
    return static_cast<int>(policy::ExitCodeOf(summary));
  }

  scenario::Scenario scenario_;
  verdict::Verdict verdict_;
};

TEST_F(FileQuestionTest, EachVerdictHasOneOfThreeAnswersInEverySuite) {
  using verdict::Kind;
  using verdict::Suite;
  const std::pair<Kind, int> answers[] = {{Kind::kPass, 0},        {Kind::kRejectedAsExpected, 0},
                                          {Kind::kFail, 1},        {Kind::kCrashed, 1},
                                          {Kind::kSkipped, 2},     {Kind::kTimeout, 2},
                                          {Kind::kDisputed, 2},    {Kind::kUndecided, 2},
                                          {Kind::kHarnessError, 2}};
  for (const Suite suite : {Suite::kConformance, Suite::kCompatibility, Suite::kHardening}) {
    for (const auto& [kind, code] : answers) {
      verdict_.suite = suite;
      verdict_.kind = kind;
      EXPECT_EQ(Answer(), code) << NameOf(suite) << ' ' << NameOf(kind);
    }
  }
}

TEST_F(FileQuestionTest, AHangCountsIfItIsOnRecord) {
  verdict_.kind = verdict::Kind::kTimeout;
  verdict_.primary.defect = "sql-16";
  EXPECT_EQ(Answer(), 1);
}

TEST_F(FileQuestionTest, AWeaknessInPassingCountsOnlyIfItIsNew) {
  verdict_.findings = {{.oracle = verdict::Oracle::kDisk, .requirement = "H-js-keystream"}};
  EXPECT_EQ(Answer(), 1);
  verdict_.findings.front().defect = "js-30";
  EXPECT_EQ(Answer(), 0);
}

TEST_F(FileQuestionTest, AFailedExpectationIsNeverAHarmlessDifference) {
  const verdict::Finding difference{.oracle = verdict::Oracle::kExpectation,
                                    .requirement = "H-secret-in-log",
                                    .suite = verdict::Suite::kCompatibility,
                                    .is_harmless = true};
  verdict_.suite = verdict::Suite::kCompatibility;
  verdict_.kind = verdict::Kind::kFail;
  verdict_.primary = difference;
  EXPECT_EQ(Answer(), 1);
  verdict_.primary.oracle = verdict::Oracle::kDisk;
  EXPECT_EQ(Answer(), 0) << "nobody has asked for that layout";
  verdict_.findings = {difference};
  EXPECT_EQ(Answer(), 1);
}

TEST_F(FileQuestionTest, HarmInPassingCountsInEverySuite) {
  verdict_.suite = verdict::Suite::kHardening;
  verdict_.findings = {{.oracle = verdict::Oracle::kModel,
                        .requirement = "J-kept",
                        .impacts = {{verdict::Effect::kMessagesLost, "ORDERS"}}}};
  EXPECT_EQ(Answer(), 1);
  verdict_.findings = {{.oracle = verdict::Oracle::kDisk, .requirement = "H-key-on-disk"}};
  EXPECT_EQ(Answer(), 1);
}

TEST_F(FileQuestionTest, ACitedFindingCountsEvenIfTheScenarioDoesNotEnd) {
  verdict_.kind = verdict::Kind::kTimeout;
  verdict_.findings = {{.requirement = "H-secret-in-log", .defect = "js-34"}};
  EXPECT_EQ(Answer(), 1);
}

TEST_F(FileQuestionTest, AConformanceFindingCountsWithoutBeingCited) {
  verdict_.findings = {{.requirement = "J-kept", .suite = verdict::Suite::kConformance}};
  EXPECT_EQ(Answer(), 1);
}

TEST_F(FileQuestionTest, ARequirementOrALabelMakesACrashWorkload) {
  EXPECT_FALSE(IsCrashWorkload(scenario_));
  scenario_.steps = {{"crash-from", scenario::Stop{}}};
  EXPECT_TRUE(IsCrashWorkload(scenario_));
  scenario_.steps.clear();
  scenario_.requirements.emplace_back("P6-recovers");
  EXPECT_TRUE(IsCrashWorkload(scenario_));
}

}  // namespace
}  // namespace atrest::answer
