#include "harness/scenario/verdict/verdict.h"

#include <gtest/gtest.h>

namespace atrest::verdict {
namespace {

RunSummary SummaryOf(std::vector<std::pair<Suite, Kind>> verdicts, bool strict = false) {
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

TEST(FailureTest, IsWhatAListOfKnownOnesCanHold) {
  const auto is_failure = [](Kind kind) {
    return IsFailure(SummaryOf({{kConf, kind}}).verdicts.front());
  };
  for (const Kind kind : {Kind::kFail, Kind::kCrashed, Kind::kTimeout, Kind::kUndecided})
    EXPECT_TRUE(is_failure(kind)) << NameOf(kind);
  for (const Kind kind : {Kind::kPass, Kind::kRejectedAsExpected, Kind::kSkipped, Kind::kDisputed,
                          Kind::kHarnessError})
    EXPECT_FALSE(is_failure(kind)) << NameOf(kind);
}

TEST(NamesTest, ComeBack) {
  for (const Suite suite : {kConf, kComp, kHard}) {
    Suite parsed = Suite::kConformance;
    ASSERT_TRUE(Parse(NameOf(suite), parsed));
    EXPECT_EQ(parsed, suite);
  }
  Level level = Level::kMust;
  EXPECT_TRUE(Parse("SHOULD", level));
  EXPECT_EQ(level, Level::kShould);
  EXPECT_FALSE(Parse("should", level));
}

TEST(NamesTest, AFailureIsShownByItsSuite) {
  const RunSummary summary =
      SummaryOf({{kConf, Kind::kFail}, {kComp, Kind::kFail}, {kHard, Kind::kFail}});
  EXPECT_STREQ(ShownKind(summary.verdicts[1]), "differs");
  EXPECT_STREQ(ShownKind(summary.verdicts[2]), "finding");
}

}  // namespace
}  // namespace atrest::verdict
