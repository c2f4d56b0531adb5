#include "harness/conformance/decide/policy/exit_code.h"

#include <gtest/gtest.h>

#include <csignal>

namespace atrest::policy {
namespace {

using verdict::Kind;
using verdict::RunSummary;
using verdict::Suite;
using verdict::Verdict;

RunSummary SummaryOf(const std::vector<std::pair<Suite, Kind>>& verdicts, bool strict = false) {
  RunSummary summary;
  summary.strict = strict;
  for (const auto& [suite, kind] : verdicts) {
    Verdict verdict;
    verdict.suite = suite;
    verdict.kind = kind;
    summary.verdicts.push_back(verdict);
  }
  return summary;
}

constexpr auto kConf = Suite::kConformance;
constexpr auto kComp = Suite::kCompatibility;
constexpr auto kHard = Suite::kHardening;

TEST(ExitCodeTest, TheGravestWins) {
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kPass}})), ExitCode::kAsExpected);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kRejectedAsExpected}})), ExitCode::kAsExpected);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kPass}, {kConf, Kind::kFail}})), ExitCode::kFailed);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kCrashed}})), ExitCode::kFailed);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kComp, Kind::kCrashed}})), ExitCode::kFailed);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kFail}, {kConf, Kind::kTimeout}})),
            ExitCode::kFailed);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kPass}, {kConf, Kind::kTimeout}})),
            ExitCode::kUndecided);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kPass}, {kComp, Kind::kUndecided}})),
            ExitCode::kUndecided);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kFail}, {kConf, Kind::kHarnessError}})),
            ExitCode::kFailed);
}

TEST(ExitCodeTest, OnlyAFaultOfAtrestItselfGives70) {
  RunSummary summary = SummaryOf({{kConf, Kind::kPass}, {kConf, Kind::kHarnessError}});
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kUndecided);
  summary.verdicts.back().obstacle = verdict::Obstacle::kOwnFault;
  summary.verdicts.back().primary.message = "its process has died";
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kHarnessFailed);
  summary.verdicts.front().kind = Kind::kFail;
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kFailed);
}

TEST(ExitCodeTest, NothingRunIsNotSuccess) {
  EXPECT_EQ(ExitCodeOf(SummaryOf({})), ExitCode::kNothingRun);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kSkipped}})), ExitCode::kNothingRun);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kSkipped}, {kConf, Kind::kPass}})),
            ExitCode::kAsExpected);
}

TEST(ExitCodeTest, EverySuiteCountsAndStrictAddsOnlyHarmlessDifferences) {
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kComp, Kind::kFail}})), ExitCode::kFailed);
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kHard, Kind::kFail}})), ExitCode::kFailed);
  for (const auto kind : {&verdict::Finding::is_harmless, &verdict::Finding::is_layout}) {
    RunSummary summary = SummaryOf({{kComp, Kind::kFail}});
    summary.verdicts.front().primary.*kind = true;
    EXPECT_EQ(ExitCodeOf(summary), ExitCode::kAsExpected);
    summary.strict = true;
    EXPECT_EQ(ExitCodeOf(summary), ExitCode::kFailed);
  }
}

TEST(ExitCodeTest, TheLastLineOfAPassCountsTheHarmThatItAccepts) {
  suite::ScorecardRules rules;
  rules.defects = {{"js-1", suite::DefectCost::kDataLost},
                   {"js-2", suite::DefectCost::kExposed},
                   {"js-3", suite::DefectCost::kOther}};
  RunSummary summary;
  for (const char* id : {"js-1", "js-1", "js-2", "js-3", ""}) {
    Verdict& verdict = summary.verdicts.emplace_back();
    verdict.kind = Kind::kFail;
    verdict.primary = {.harm = verdict::Harm::kLoss, .listing = {"why", id}, .known = "why"};
  }
  EXPECT_EQ(Conclude(ConclusionOf(summary, rules)).Text(),
            "passed, exit 0: 5 scenarios ran in 0.00 s; 1 known defect loses data; 1 known defect "
            "exposes data; a list or the baseline accepts lost or exposed data in 1 scenario");
}

TEST(ExitCodeTest, ADisputeIsNeverAFailure) {
  EXPECT_EQ(ExitCodeOf(SummaryOf({{kConf, Kind::kPass}, {kConf, Kind::kDisputed}})),
            ExitCode::kAsExpected);
}

TEST(ExitCodeTest, AKnownFailureIsNone) {
  for (const bool strict : {false, true}) {
    RunSummary summary = SummaryOf({{kConf, Kind::kFail}, {kHard, Kind::kFail}}, strict);
    for (Verdict& verdict : summary.verdicts) verdict.primary.known = "it is archived";
    EXPECT_EQ(ExitCodeOf(summary), ExitCode::kAsExpected);
    EXPECT_EQ(CountsOf(summary).known, 2u);
    EXPECT_EQ(CountsOf(summary).failed, 0u);
  }
}

TEST(ExitCodeTest, ARunThatWasEndedEarlySaysWhatAShellShows) {
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) {
    RunSummary summary = SummaryOf({{kConf, Kind::kFail}});
    summary.interrupted = signal;
    EXPECT_EQ(static_cast<int>(ExitCodeOf(summary)), 128 + signal);
  }
}

TEST(ExitCodeTest, ADepartureFromTheListFailsTheRun) {
  RunSummary summary = SummaryOf({{kHard, Kind::kPass}});
  summary.departures = {{"a", "a: listed, but its verdict is pass"}};
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kFailed);
}

TEST(ExitCodeTest, AReadablePayloadCountsUnlessItIsListedItself) {
  const struct {
    const char* listed_requirement;
    const char* reason_for_payload;
    ExitCode code;
  } cases[] = {{"H-swap", "", ExitCode::kFailed},
               {"H-swap", "it is listed too", ExitCode::kAsExpected},
               {"D-01", "", ExitCode::kFailed}};
  for (const auto& each : cases) {
    RunSummary summary = SummaryOf({{kHard, Kind::kFail}});
    Verdict& verdict = summary.verdicts.front();
    verdict.primary = {.requirement = each.listed_requirement, .known = "it is listed"};
    verdict.findings = {{.oracle = verdict::Oracle::kDisk,
                         .requirement = "D-01",
                         .known = each.reason_for_payload}};
    EXPECT_EQ(ExitCodeOf(summary), each.code) << each.listed_requirement;
  }
}

TEST(ExitCodeTest, ADifferenceOfAnOpaqueFormatCountsOnlyWithStrict) {
  RunSummary summary = SummaryOf({{kComp, Kind::kFail}}, true);
  summary.verdicts.front().primary.requirement = "K-start-silent";
  summary.has_own_format = true;
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kFailed);
  summary.strict = false;
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kAsExpected);
  summary.has_own_format = false;
  EXPECT_EQ(ExitCodeOf(summary), ExitCode::kFailed);
}

TEST(CountsTest, AFailureIsCountedByItsSuite) {
  const Counts counts =
      CountsOf(SummaryOf({{kConf, Kind::kFail}, {kComp, Kind::kFail}, {kHard, Kind::kFail}}));
  EXPECT_EQ(counts.failed, 1U);
  EXPECT_EQ(counts.differs, 1U);
  EXPECT_EQ(counts.findings, 1U);
}

}  // namespace
}  // namespace atrest::policy
