#include <gtest/gtest.h>

#include "harness/conformance/tasks/compare/comparison.h"
#include "harness/conformance/tasks/compare/examination.h"
#include "harness/conformance/tasks/compare/saved_case.h"
#include "harness/conformance/execute/targets/registry.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {
namespace {

Target Named(const std::string& name, uint64_t seed) {
  driver::DriverOptions options;
  options.seed = seed;
  return {[name](const driver::DriverOptions& made) { return driver::MakeDriver(name, made); },
          options};
}

class CompareTest : public testing::Test {
 protected:
  Pair PairOf(const std::string& left, const std::string& right) {
    return {suite_, files_, Named(left, 1), Named(right, 2)};
  }

  Comparison Compared(const std::string& left, const std::string& right, uint64_t cases) {
    return RunComparison({.pair = PairOf(left, right), .cases = cases, .shrink_runs = 150}, {})
        .value();
  }

  void ExpectEqual(const std::string& target, uint64_t cases) {
    const Pair pair = PairOf(target, target);
    const auto options = CommonOptions(pair.left, pair.right, 30).value();
    for (uint64_t seed = 1; seed <= cases; ++seed) {
      const PairOutcome outcome = RunPair(MakeCase(seed, options), pair);
      const Mismatch mismatch = outcome.difference.value_or(Difference()).mismatch;
      EXPECT_EQ(mismatch.field + outcome.inconclusive, "")
          << "seed " << seed << ": " << mismatch.left << " | " << mismatch.right;
    }
  }

  Case CaseOf(const Divergence& divergence) {
    Case one = LoadCase("a case", divergence.case_text, suite_.requirements()).value();
    one.shows = divergence.shows;
    return LoadCase("a case", PrintCase(one), suite_.requirements()).value();
  }

  verdict::Kind Replayed(const Case& one, const std::string& target) {
    return VerdictOfSaved(one, suite_, files_, Named(target, 1).make).kind;
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
};

TEST_F(CompareTest, OneTargetWithTwoSeedsIsEqualToItself) { ExpectEqual("inproc", 300); }

TEST_F(CompareTest, SoAreNodesOfACluster) { ExpectEqual("sim", 40); }

TEST_F(CompareTest, ATargetThatNeverEncryptsIsFoundAndShrunkToAFewSteps) {
  const Comparison comparison = Compared("inproc", "canary:plain", 20);
  EXPECT_LE(comparison.equal, 10u);
  EXPECT_GE(comparison.CountFailures(), 1u);
  for (const Divergence& divergence : comparison.divergences) {
    EXPECT_TRUE(divergence.counts() && divergence.has_recurred);
    EXPECT_LE(divergence.steps.size(), 8u);
  }
}

TEST_F(CompareTest, ATargetThatKeepsNothingIsFound) {
  const Comparison comparison = Compared("canary:nothing", "inproc", 3);
  EXPECT_EQ(comparison.cases, 3u);
  EXPECT_EQ(comparison.equal + comparison.inconclusive, 0u);
}

TEST_F(CompareTest, AShrunkCaseShowsItsDifferenceAgainOnBothTargetsAndOnOne) {
  const Comparison comparison = Compared("inproc", "canary:plain", 5);
  ASSERT_FALSE(comparison.divergences.empty());
  for (const Divergence& divergence : comparison.divergences) {
    const Case one = CaseOf(divergence);
    const PairOutcome again = RunPair(one, PairOf("inproc", "canary:plain"));
    ASSERT_TRUE(again.difference);
    EXPECT_EQ(again.difference->step, divergence.difference.step);
    EXPECT_EQ(again.difference->mismatch.left, divergence.difference.mismatch.left);
    EXPECT_EQ(Replayed(one, "canary:plain"), verdict::Kind::kFail);
    EXPECT_EQ(Replayed(one, "inproc"), verdict::Kind::kPass);
  }
}

TEST_F(CompareTest, ADifferenceThatNeedsBothTargetsIsUndecidedOnOne) {
  Case one = MakeCase(1, CommonOptions(Named("inproc", 1), Named("inproc", 2), 5).value());
  one.shows.needs_both = true;
  EXPECT_EQ(Replayed(one, "inproc"), verdict::Kind::kUndecided);
}

TEST_F(CompareTest, AnUnknownTargetIsRefused) {
  EXPECT_EQ(CommonOptions(Named("inproc", 1), Named("nobody", 2), 30).status().code(),
            Code::kNotFound);
}

TEST(ComparisonTest, AKnownOrSharedLossMustRecur) {
  Divergence suspect{};
  suspect.is_dense = true;
  Fault& fault = suspect.difference.fault = {"loss", "S1", 3, true, "", 1};
  EXPECT_EQ(GravityOf(suspect, /*has_baseline=*/true), policy::Gravity::kHarm);
  fault.tolerated = 2;
  EXPECT_EQ(GravityOf(suspect, /*has_baseline=*/true), policy::Gravity::kFault);
  fault.tolerated = 0;
  suspect.difference.blames[1] = {"acked and lost", {"js-4"}};
  EXPECT_EQ(GravityOf(suspect, /*has_baseline=*/true), policy::Gravity::kFault);
  suspect.difference.blames[1].is_on_record = false;
  EXPECT_EQ(GravityOf(suspect, /*has_baseline=*/true), policy::Gravity::kHarm);
}

TEST(ComparisonTest, ItIsUndecidedIfMuchWasLeftOut) {
  EXPECT_EQ((Comparison{.steps = 100, .compared = 75, .unreached = 25}.WhyUndecided()), "");
  EXPECT_NE((Comparison{.steps = 100, .compared = 74, .unreached = 26}.WhyUndecided()), "");
  EXPECT_EQ((Comparison{.steps = 100, .compared = 50}.WhyUndecided()), "");
  EXPECT_NE((Comparison{.steps = 100, .compared = 49}.WhyUndecided()), "");
  EXPECT_NE(Comparison{.unfinished = 1}.WhyUndecided(), "");
}

}  // namespace
}  // namespace atrest::compare
