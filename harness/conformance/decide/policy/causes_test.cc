#include "harness/conformance/decide/policy/causes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace atrest::policy {
namespace {

using ::testing::ElementsAre;
using verdict::Kind;
using verdict::RunSummary;
using verdict::Suite;
using verdict::Verdict;

Verdict Failed(Suite suite, const std::string& message, const std::string& requirement = "D-01") {
  Verdict verdict;
  verdict.suite = suite;
  verdict.kind = Kind::kFail;
  verdict.primary = {.requirement = requirement, .message = message};
  return verdict;
}

Verdict AtStep(const std::string& step, const std::string& expected, const std::string& seen) {
  Verdict verdict = Failed(Suite::kConformance, "");
  verdict.primary = verdict::Contrast(verdict::Oracle::kExpectation, "D-01", step, expected, seen);
  return verdict;
}

TEST(CausesTest, AnAcceptedDifferenceOrATimeoutIsNotCountedAsFailed) {
  Verdict verdict = Failed(Suite::kCompatibility, "another text", "K-overhead");
  EXPECT_TRUE(CountsAsFailed(verdict, {}));
  verdict.primary.is_harmless = true;
  EXPECT_FALSE(CountsAsFailed(verdict, {}));
  EXPECT_TRUE(CountsAsFailed(verdict, {.is_strict = true}));
  verdict.kind = Kind::kTimeout;
  EXPECT_FALSE(CountsAsFailed(verdict, {.is_strict = true}));
}

TEST(CausesTest, FindingsThatDifferInPlacesNamesAndNumbersAreOneCause) {
  RunSummary summary;
  summary.verdicts = {
      Failed(Suite::kConformance, "foo:1 was published with encryption on, but is not sealed"),
      Verdict(),
      Failed(Suite::kConformance, "bar.b:22 was published with encryption on, but is not sealed"),
      AtStep("first", "the payload \"x y\"", "\"z\""),
      AtStep("second", "the payload \"a\"", "\"\""),
      Failed(Suite::kConformance, "foo:1 was published with encryption on, but is lost")};
  summary.verdicts[0].primary.symptom = summary.verdicts[2].primary.symptom = "must be sealed";
  summary.verdicts[5].primary.symptom = "is lost";
  const auto causes = CausesOf(summary);
  ASSERT_EQ(causes.size(), 3);
  EXPECT_THAT(causes[0].members, ElementsAre(0, 2));
  EXPECT_THAT(causes[1].members, ElementsAre(3, 4));
  EXPECT_EQ(causes[1].example.finding().place, "first");
  EXPECT_THAT(causes[2].members, ElementsAre(5));
}

TEST(CausesTest, OneDifferenceIsOneCauseWhateverRequirementShowsIt) {
  RunSummary summary;
  summary.verdicts = {Failed(Suite::kCompatibility, "it is 9", "K-no-conversion"),
                      Failed(Suite::kCompatibility, "the counter 7", "K-nonce-counter")};
  for (Verdict& verdict : summary.verdicts) verdict.primary.cause = verdict::kNonceCounterCause;
  const auto causes = CausesOf(summary);
  ASSERT_EQ(causes.size(), 1);
  EXPECT_THAT(causes[0].members, ElementsAre(0, 1));
}

TEST(CausesTest, TheGravestComesFirstAndKnownFailuresAreNone) {
  RunSummary summary;
  Verdict known = Failed(Suite::kConformance, "known");
  known.primary.known = "why";
  Verdict skipped = Failed(Suite::kConformance, "skipped");
  skipped.kind = Kind::kSkipped;
  Verdict undecided = Failed(Suite::kConformance, "late");
  undecided.kind = Kind::kTimeout;
  Verdict error = Failed(Suite::kHardening, "ours");
  error.kind = Kind::kHarnessError;
  summary.verdicts = {Failed(Suite::kHardening, "h"),
                      Failed(Suite::kHardening, "h"),
                      Failed(Suite::kCompatibility, "k"),
                      known,
                      skipped,
                      undecided,
                      error,
                      Failed(Suite::kConformance, "c")};
  std::vector<std::string> texts;
  for (const Cause& cause : CausesOf(summary)) texts.push_back(cause.example.finding().message);
  EXPECT_THAT(texts, ElementsAre("c", "ours", "late", "k", "h"));
}

TEST(CausesTest, AnUnendedQuoteIsReadToTheEnd) {
  RunSummary summary;
  summary.verdicts = {Failed(Suite::kConformance, "says \"a"),
                      Failed(Suite::kConformance, "says \"")};
  EXPECT_EQ(CausesOf(summary).size(), 1);
}

}  // namespace
}  // namespace atrest::policy
