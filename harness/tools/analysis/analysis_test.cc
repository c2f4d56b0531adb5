// The format-independent parts of the analysis: releases, answers, commands and reports.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "harness/tools/analysis/report.h"

namespace atrest::analysis {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(AnalysisReleasesTest, ReleasesSeriesAndRanges) {
  const auto text = [](const char* given) { return ToText(ParseReleases(given).value()); };
  EXPECT_EQ(text("v2.12.0-RC.1"), "2.12.0");
  EXPECT_EQ(text("2.10"), "2.10");
  EXPECT_EQ(text("2.10.27..2.12"), "2.10.27 to 2.12");
  EXPECT_TRUE(ParseReleases("2.10").value().Contains(Release{2, 10, 29}));
  for (const char* bad : {"", "2", "2.x.1", "2.10.", "2.10.1.1", "2.12..2.10", "2.99999999999"}) {
    EXPECT_FALSE(ParseReleases(bad).ok()) << bad;
  }
}

TEST(AnalysisAnswerTest, ACertainLossOutweighsDoubtAndDoubtOutweighsSafety) {
  Findings findings = {{"a", Effect::kHarmless}, {"b", Effect::kExpired}};
  EXPECT_EQ(AnswerOf(findings), Answer::kSafe);
  findings.push_back({"c", Effect::kDeleted});
  findings.back().depends_on_release = true;
  EXPECT_EQ(AnswerOf(findings), Answer::kUnknown);
  findings.push_back({"d", Effect::kNotServed});
  EXPECT_EQ(AnswerOf(findings), Answer::kNotSafe);
  EXPECT_EQ(AnswerAboutFiles(findings), Answer::kSafe);
  findings.push_back({"e", Effect::kNotUnderstood});
  EXPECT_EQ(AnswerAboutFiles(findings), Answer::kUnknown);
}

TEST(AnalysisCommandsTest, AreQuotedAndNeverHoldAKey) {
  const stores::Secret key(AsBytes("secret"));
  const Commands commands(
      "my $store/", {{key, "--key"}, {key, "--key-file a b"}, {key, "--key-file /dev/fd/63"}});
  EXPECT_EQ(commands.Rescue(),
            "atrest rescue 'my $store' --key KEY --key-file 'a b' --key-file FILE --out "
            "'my $store.rescued'");
  EXPECT_EQ(Commands("-x", {}).Of("inspect"), "atrest inspect ./-x");
}

TEST(AnalysisReportTest, GroupsFindingsWorstFirstAndEscapesNames) {
  Findings findings = {{"note", Effect::kHarmless}};
  findings[0].cause = "A remark.";
  for (int i = 0; i < 20; ++i) {
    Finding& finding = findings.emplace_back(Finding{"gone", Effect::kMissing});
    finding.stream = "\x1b[2K" + std::to_string(i);
    finding.cause = "It is gone.";
    finding.command = "atrest rescue";
  }
  const std::string text = FindingsText(findings);
  EXPECT_THAT(text, testing::StartsWith("LOST      It is gone.\n"));
  EXPECT_THAT(text, HasSubstr("- and 12 more\nNote      A remark.\n"));
  EXPECT_EQ(text.find("atrest rescue"), text.rfind("atrest rescue"));
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
  EXPECT_THAT(WorstFindingText(findings), HasSubstr("It is gone. (19 further findings)"));
  EXPECT_EQ(FindingsJson(findings).size(), 21U);
}

}  // namespace
}  // namespace atrest::analysis
