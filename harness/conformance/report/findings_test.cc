// How further findings and notices affect the exit code, and how each report shows them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/html_reporter.h"
#include "harness/conformance/report/json_reporter.h"
#include "harness/conformance/report/junit_reporter.h"

namespace atrest::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using verdict::RunSummary;

// Eighty scenarios that pass, each with the same defect in another stream.
RunSummary RunWithOneDefect(const std::string& known = "") {
  RunSummary summary;
  for (int i = 0; i < 80; ++i) {
    verdict::Verdict& verdict = summary.verdicts.emplace_back();
    verdict.scenario = "s" + std::to_string(i);
    const std::string stream(static_cast<size_t>(i) + 1, 'A');
    verdict.findings.push_back({.oracle = verdict::Oracle::kDisk,
                                .requirement = "H-names",
                                .message = "js/streams/" + stream + "/index.db has <subjects>",
                                .known = known});
  }
  return summary;
}

template <typename Format>
std::string Written(const RunSummary& summary) {
  std::ostringstream out;
  Format(out).RunEnded(summary);
  return out.str();
}

TEST(FindingsTest, AHardeningFindingFailsTheRun) {
  RunSummary summary = RunWithOneDefect();
  EXPECT_EQ(policy::ExitCodeOf(summary), ExitCode::kFailed);
  summary.known_failures = "list.txt";
  EXPECT_EQ(policy::ExitCodeOf(summary), ExitCode::kFailed);
  EXPECT_THAT(HeadlineOf(summary).text, HasSubstr("found 1 new failure"));
}

TEST(FindingsTest, ANewDefectIsShownOnceWithACount) {
  RunSummary summary = RunWithOneDefect();
  EXPECT_EQ(policy::CausesOf(summary).size(), 1u);
  EXPECT_THAT(Written<ConsoleReporter>(summary), HasSubstr("failed  s0, and in 79 more"));
  EXPECT_THAT(Written<HtmlReporter>(summary), HasSubstr("80 scenarios</span>"));
  EXPECT_THAT(Written<HtmlReporter>(summary), Not(HasSubstr("<subjects>")));
  EXPECT_THAT(Written<JunitReporter>(summary),
              HasSubstr(R"(name="further findings" tests="1" failures="1")"));
  EXPECT_THAT(Written<JsonReporter>(summary), HasSubstr(R"("requirement": "H-names")"));
}

TEST(FindingsTest, AKnownDefectFailsNothingAndHasOneLine) {
  RunSummary summary = RunWithOneDefect("Why");
  EXPECT_EQ(policy::ExitCodeOf(summary), ExitCode::kAsExpected);
  EXPECT_THAT(Written<ConsoleReporter>(summary), HasSubstr("baseline has\n  - Why\n\n"));
}

TEST(FindingsTest, EveryReportSaysWhatWasNotChecked) {
  RunSummary summary = RunWithOneDefect("Why");
  summary.notices = {"There is no list."};
  summary.verdicts[1].unchecked = summary.verdicts[2].unchecked = {"Tracing is not permitted."};
  for (const std::string& report :
       {Written<ConsoleReporter>(summary), Written<JsonReporter>(summary),
        Written<JunitReporter>(summary), Written<HtmlReporter>(summary)}) {
    EXPECT_THAT(report, HasSubstr("There is no list."));
    EXPECT_THAT(report, HasSubstr("Not checked in 2 scenarios: Tracing is not permitted."));
  }
}

TEST(FindingsTest, ScenariosForTheOtherServerAreNotCountedAsSkipped) {
  RunSummary summary;
  summary.verdicts.resize(3);
  summary.verdicts[1].kind = summary.verdicts[2].kind = verdict::Kind::kSkipped;
  summary.verdicts[1].primary.message = "it lacks MQTT";
  summary.verdicts[2].is_for_other_server = true;
  EXPECT_EQ(CountsLine(summary), "2 scenarios: 1 passed, 0 failed, 1 skipped");
  EXPECT_THAT(SkipReasons(summary), ElementsAre("it lacks MQTT (1)"));
  EXPECT_EQ(policy::CountsOf(summary).skipped, 2u);
  summary.verdicts = {summary.verdicts[2]};
  EXPECT_EQ(CountsLine(summary), "1 scenario: 0 passed, 0 failed, 1 skipped");
}

}  // namespace
}  // namespace atrest::report
