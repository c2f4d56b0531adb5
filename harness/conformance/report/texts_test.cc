#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/github_reporter.h"

namespace atrest::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using verdict::Kind;

verdict::Verdict Of(const std::string& id, Kind kind, const std::string& message = "") {
  verdict::Verdict verdict;
  verdict.scenario = id;
  verdict.kind = kind;
  verdict.primary.message = message;
  return verdict;
}

TEST(ExplanationTest, OfALogTheWarningsAreWorthReading) {
  auto verdict = Of("a", Kind::kFail);
  verdict.log = {"[INF] Starting", "[ERR] no", "[INF] Ready", "[WRN] odd"};
  EXPECT_THAT(LogWorthReading(verdict), ElementsAre("[ERR] no", "[WRN] odd"));
  verdict.log = {"[INF] Starting"};
  EXPECT_TRUE(LogWorthReading(verdict).empty());
  verdict.kind = Kind::kCrashed;
  EXPECT_THAT(LogWorthReading(verdict), ElementsAre("[INF] Starting"));
}

TEST(ExplanationTest, TheHeadlineSaysWhyTheRunFailed) {
  const auto headline = [](verdict::RunSummary summary) {
    const Headline line = HeadlineOf(summary);
    return line.word + ": " + line.text;
  };
  verdict::RunSummary summary;
  summary.verdicts = {Of("a", Kind::kPass)};
  EXPECT_EQ(headline(summary), "passed: 1 scenario as expected");
  summary.departures = {{"a", "a: listed, but its verdict is pass"}};
  EXPECT_EQ(headline(summary), "FAILED: 1 result does not match the list of known defects");
  summary.verdicts.push_back(Of("b", Kind::kFail));
  EXPECT_EQ(headline(summary), "FAILED: the run found 1 failure");
  summary.verdicts.emplace_back(Of("c", Kind::kSkipped)).is_for_other_server = true;
  summary.planned = 7;
  summary.interrupted = 2;
  EXPECT_EQ(headline(summary), "INTERRUPTED: the run found 1 failure; 2 of 7 scenarios completed");
}

TEST(ExplanationTest, AFailureThatIsNotListedIsToldOnce) {
  verdict::RunSummary summary;
  summary.verdicts = {Of("a", Kind::kFail, "lost"), Of("b", Kind::kPass)};
  summary.departures = {{"a", "a: fail, but not listed: lost"},
                        {"b", "b: listed, but its verdict is pass"}};
  EXPECT_THAT(OtherDepartures(summary), ElementsAre("b: listed, but its verdict is pass"));
}

TEST(ConsoleTextTest, WrapsBetweenWordsAndCountsCharacters) {
  EXPECT_EQ(Paragraph("ab  ", "one two three", 4, 12), "ab  one two\n    three\n");
  EXPECT_EQ(Paragraph("ab  ", "one two three", 4, 0), "ab  one two three\n");
  EXPECT_EQ(Paragraph("", "éé éé", 0, 5), "éé éé\n");
  EXPECT_EQ(Paragraph("", "a longerthanaline b", 0, 8), "a\nlongerth\nanaline\nb\n");
  EXPECT_EQ(Shortened("ééé", 3), "ééé");
  EXPECT_EQ(Shortened("éééé", 3), "ééé...");
}

std::string Progress(const ConsoleStyle& style) {
  std::ostringstream out;
  ConsoleReporter reporter(out, style);
  verdict::RunSummary summary;
  summary.planned = 100;
  reporter.RunStarting(summary);
  out.str("");
  reporter.ScenarioEnded(Of("a", Kind::kFail, "lost"));
  reporter.Progressed({1, 100, 1, 1});
  reporter.Progressed({40, 100, 60, 1});
  reporter.Progressed({41, 100, 61, 1});
  return out.str();
}

TEST(ConsoleTest, ProgressIsOneLineOnATerminalAndRareInALog) {
  EXPECT_EQ(Progress({.is_terminal = true}),
            "\r\x1b[K1 of 100 scenarios, 1 failed"
            "\r\x1b[K40 of 100 scenarios, 1 failed, after " + DurationText(60) +
            "\r\x1b[K41 of 100 scenarios, 1 failed, after " + DurationText(61));
  EXPECT_EQ(Progress({}), "40 of 100 scenarios, 1 failed, after " + DurationText(60) + "\n");
  EXPECT_THAT(Progress({.each = true}), HasSubstr("failed     a\n"));
}

std::string ProgressAt(double seconds, double share) {
  std::ostringstream out;
  ConsoleReporter reporter(out, {.is_terminal = true});
  reporter.RunStarting({});
  reporter.Progressed({.done = 5, .planned = 100, .seconds = seconds, .share = share});
  return out.str();
}

TEST(ConsoleTest, TheRemainingTimeIsEstimatedOnlyOnceItMeansSomething) {
  EXPECT_THAT(ProgressAt(1, 0.5), testing::EndsWith("5 of 100 scenarios"));
  EXPECT_THAT(ProgressAt(20, 0.1), testing::EndsWith("5 of 100 scenarios, after 20 s"));
  EXPECT_THAT(ProgressAt(20, 0.5), testing::EndsWith(", about 20 s left"));
  EXPECT_THAT(ProgressAt(120, 0.75), testing::EndsWith(", about 40 s left"));
}

TEST(ConsoleTest, AGateSaysInALogHowFarItIs) {
  std::ostringstream out;
  ConsoleReporter reporter(out);
  verdict::RunSummary summary;
  summary.configuration["gate"] = "yes";
  reporter.RunStarting(summary);
  for (int seconds = 0; seconds < 100; ++seconds)
    reporter.Progressed({.planned = 9, .seconds = static_cast<double>(seconds)});
  EXPECT_EQ(out.str(), "0 of 9 scenarios, after " + DurationText(60) + "\n");
}

TEST(ConsoleTest, TheHeadingNamesOnlyWhatIsUnusual) {
  verdict::RunSummary summary;
  summary.harness_version = "0.6.0";
  summary.target = "jetstream";
  summary.target_version = "nats-server: v2.14.5";
  summary.configuration = {{"seed", "1"}, {"strict", "no"}};
  const auto heading = [&] {
    std::ostringstream out;
    ConsoleReporter(out).RunStarting(summary);
    return out.str();
  };
  EXPECT_EQ(heading(), "atrest 0.6.0 tests nats-server 2.14.5\n");
  summary.configuration = {{"seed", "7"}, {"strict", "no"}, {"ci", "yes"}};
  EXPECT_EQ(heading(), "atrest 0.6.0 tests nats-server 2.14.5, as a CI job, with the seed 7\n");
}

TEST(ConsoleTest, ACauseIsToldOnce) {
  std::ostringstream out;
  ConsoleReporter reporter(out, {.has_colours = true});
  verdict::RunSummary summary;
  summary.verdicts = {Of("a", Kind::kFail, "foo:1 is lost"), Of("b", Kind::kFail, "foo:2 is lost")};
  reporter.RunEnded(summary);
  EXPECT_THAT(out.str(), HasSubstr("\x1b[31mfailed\x1b[0m  a, and in 1 more: b\n"));
  EXPECT_THAT(out.str(), HasSubstr("foo:1 is lost\n"));
  EXPECT_THAT(out.str(), Not(HasSubstr("foo:2 is lost\n")));
}

TEST(GithubTest, AnnotatesWhatFailsAndLetsNoTargetCommand) {
  std::ostringstream out;
  GithubReporter reporter(out, "secret", std::make_unique<ConsoleReporter>(out));
  verdict::RunSummary summary;
  summary.target_version = "1\n::add-mask::x";
  summary.verdicts = {Of("a/b", Kind::kFail, "100% lost\n::error::no")};
  reporter.RunStarting(summary);
  reporter.RunEnded(summary);
  const std::string text = out.str();
  EXPECT_TRUE(text.starts_with("::stop-commands::secret\n")) << text;
  const std::string after = text.substr(text.find("\n::secret::\n"));
  EXPECT_EQ(after, "\n::secret::\n::error title=failed a/b::100%25 lost%0A::error::no\n");
}

}  // namespace
}  // namespace atrest::report
