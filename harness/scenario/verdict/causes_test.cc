#include "harness/scenario/verdict/causes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace atrest::verdict {
namespace {

using ::testing::ElementsAre;

Verdict Failed(Suite suite, const std::string& message, const std::string& requirement = "D-01") {
  Verdict verdict;
  verdict.suite = suite;
  verdict.kind = Kind::kFail;
  verdict.requirement = requirement;
  verdict.message = message;
  return verdict;
}

TEST(CausesTest, MessagesThatDifferInNamesAndNumbersAreOneCause) {
  RunSummary summary;
  summary.verdicts = {
      Failed(Suite::kConformance, "foo:1 was published with encryption on, but is not sealed"),
      Verdict(),
      Failed(Suite::kConformance, "bar.b:22 was published with encryption on, but is not sealed"),
      Failed(Suite::kConformance, "step \"a\": the payload \"x y\" is expected, but was \"z\""),
      Failed(Suite::kConformance, "step \"b\": the payload \"a\" is expected, but was \"\""),
      Failed(Suite::kConformance, "foo:1 was published with encryption on, but is lost")};
  const auto causes = CausesOf(summary);
  ASSERT_EQ(causes.size(), 3);
  EXPECT_THAT(causes[0].members, ElementsAre(0, 2));
  EXPECT_EQ(causes[0].text, "foo:1 was published with encryption on, but is not sealed");
  EXPECT_THAT(causes[1].members, ElementsAre(3, 4));
  EXPECT_EQ(causes[1].text, "the payload \"x y\" is expected, but was \"z\"");
  EXPECT_THAT(causes[2].members, ElementsAre(5));
}

TEST(CausesTest, OneDifferenceIsOneCauseWhateverRequirementShowsIt) {
  RunSummary summary;
  summary.verdicts = {
      Failed(Suite::kCompatibility,
             "step \"d\": foo:1: the nonce counter 1 is expected, but it is 9", "K-no-conversion"),
      Failed(Suite::kCompatibility,
             "nonces (K-nonce-counter) foo/msgs.1.dat at 21: expected a nonce with the counter 2, "
             "seen sequence 2: the counter 7",
             "K-nonce-counter")};
  const auto causes = CausesOf(summary);
  ASSERT_EQ(causes.size(), 1);
  EXPECT_THAT(causes[0].members, ElementsAre(0, 1));
}

TEST(CausesTest, TheGravestComesFirstAndKnownFailuresAreNone) {
  RunSummary summary;
  Verdict known = Failed(Suite::kConformance, "known");
  known.known = "why";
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
  for (const Cause& cause : CausesOf(summary)) texts.push_back(cause.text);
  EXPECT_THAT(texts, ElementsAre("c", "ours", "late", "k", "h"));
}

TEST(CausesTest, AnUnendedQuoteIsReadToTheEnd) {
  RunSummary summary;
  summary.verdicts = {Failed(Suite::kConformance, "says \"a"),
                      Failed(Suite::kConformance, "says \"")};
  EXPECT_EQ(CausesOf(summary).size(), 1);
}

}  // namespace
}  // namespace atrest::verdict
