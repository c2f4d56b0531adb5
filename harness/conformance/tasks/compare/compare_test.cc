#include <gtest/gtest.h>

#include <fstream>

#include "harness/conformance/tasks/compare/pair_cases.h"
#include "harness/conformance/tasks/compare/saved_case.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/tasks/fuzz/reduce_failure.h"
#include "harness/drivers/process/temporary_folder.h"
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

  // Each failure is shrunk into `reduced_`.
  campaign::Tally Compare(const std::string& left, const std::string& right, uint64_t count) {
    const Pair pair = PairOf(left, right);
    PairCases cases({.pair = pair, .options = CommonOptions(pair.left, pair.right, 30).value()});
    const campaign::Tally tally = cases.RunCases({.cases = count})->tally;
    env::SystemClock clock;
    for (size_t i = 0; i < tally.failure_count(); ++i) {
      EXPECT_TRUE(tally.failure(i).blames_target());
      const campaign::ReduceOptions options{.directory = folder_.path(), .time_ms = 600'000};
      reduced_.push_back(ReduceAll({tally.failure(i)}, cases, options, files_, clock)[0].value());
    }
    return tally;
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

  Case CaseOf(const campaign::Reduced& reduced) {
    const std::string text(std::istreambuf_iterator<char>(std::ifstream(reduced.file).rdbuf()), {});
    return LoadCase(reduced.file, text, suite_.requirements()).value();
  }

  verdict::Kind Replayed(const Case& one, const std::string& target) {
    return VerdictOfSaved(one, suite_, files_, Named(target, 1).make).kind;
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
  const driver::TemporaryFolder folder_ = driver::TemporaryFolder::Make().value();
  std::vector<campaign::Reduced> reduced_;
};

TEST_F(CompareTest, OneTargetWithTwoSeedsIsEqualToItself) { ExpectEqual("inproc", 300); }

TEST_F(CompareTest, SoAreNodesOfACluster) { ExpectEqual("sim", 40); }

TEST_F(CompareTest, ATargetThatNeverEncryptsIsFoundAndShrunkToAFewSteps) {
  EXPECT_LE(Compare("inproc", "canary:plain", 20).compared.equal, 10u);
  ASSERT_FALSE(reduced_.empty());
  for (const campaign::Reduced& reduced : reduced_) {
    EXPECT_TRUE(reduced.reproduced);
    EXPECT_LE(reduced.steps, 8u);
  }
}

TEST_F(CompareTest, ATargetThatKeepsNothingIsFound) {
  const campaign::Compared compared = Compare("canary:nothing", "inproc", 3).compared;
  EXPECT_EQ(compared.cases, 3u);
  EXPECT_EQ(compared.equal, 0u);
  EXPECT_EQ(compared.inconclusive, "");
}

TEST_F(CompareTest, AShrunkCaseShowsItsDifferenceAgainOnBothTargetsAndOnOne) {
  Compare("inproc", "canary:plain", 5);
  ASSERT_FALSE(reduced_.empty());
  for (const campaign::Reduced& reduced : reduced_) {
    const Case one = CaseOf(reduced);
    const PairOutcome again = RunPair(one, PairOf("inproc", "canary:plain"));
    ASSERT_TRUE(again.difference);
    EXPECT_EQ(again.difference->step, one.shows.step);
    EXPECT_EQ(again.difference->mismatch.left, reduced.expected);
    EXPECT_EQ(Replayed(one, "canary:plain"), verdict::Kind::kFail);
    EXPECT_EQ(Replayed(one, "inproc"), verdict::Kind::kPass);
  }
}

TEST_F(CompareTest, ADifferenceThatNeedsBothTargetsIsUndecidedOnOne) {
  Case one = MakeCase(1, CommonOptions(Named("inproc", 1), Named("inproc", 2), 5).value());
  one.shows.needs_both = true;
  EXPECT_EQ(Replayed(one, "inproc"), verdict::Kind::kUndecided);
}

TEST_F(CompareTest, ADifferenceWhoseRepetitionsGiveNoAnswerIsNotChance) {
  const Pair pair = PairOf("inproc", "nobody");
  const Case one = MakeCase(1, CommonOptions(pair.left, pair.left, 5).value());
  for (const auto gravity : {policy::Gravity::kAnswer, policy::Gravity::kFault}) {
    Suspect suspect{};
    suspect.case_text = PrintCase(one);
    suspect.difference.kind = "state.first_seq";
    suspect.gravity = gravity;
    const Suspect settled = Settle(suspect, nullptr, {pair, {}, 1}).value().suspect;
    EXPECT_EQ(settled.rule, verdict::Rule::kUnanswered);
    EXPECT_NE(settled.doubt, "");
  }
}

TEST_F(CompareTest, AnUnknownTargetIsRefused) {
  EXPECT_EQ(CommonOptions(Named("inproc", 1), Named("nobody", 2), 30).status().code(),
            Code::kNotFound);
}

TEST(ComparisonTest, AKnownOrSharedLossMustRecur) {
  Suspect suspect{};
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
  using campaign::Compared;
  EXPECT_EQ((Compared{.steps = 100, .compared = 75, .unreached = 25}.WhyInconclusive()), "");
  EXPECT_NE((Compared{.steps = 100, .compared = 74, .unreached = 26}.WhyInconclusive()), "");
  EXPECT_EQ((Compared{.steps = 100, .compared = 50}.WhyInconclusive()), "");
  EXPECT_NE((Compared{.steps = 100, .compared = 49}.WhyInconclusive()), "");
  EXPECT_NE(Compared{.unfinished = 1}.WhyInconclusive(), "");
}

}  // namespace
}  // namespace atrest::compare
