// How often a rematch blames a build for a race that its baseline has too.
#include "harness/conformance/decide/policy/rematch.h"

#include <gtest/gtest.h>

#include <utility>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/testing/losses.h"
#include "reference/base/random.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

// Plays the rematch that follows one sighting, with these rates of the loss.
Verdict AfterRematch(double own, double baseline, Random& random, bool has_time = true) {
  const Verdict loss = VerdictThatLoses({2});
  const auto attempt = [&](double rate) {
    return static_cast<double>(random.Below(1000)) < rate * 1000 ? loss : Verdict();
  };
  Rematch rematch(loss, {});
  while (rematch.IsOpen(has_time)) {
    const Verdict on_target = attempt(own);
    rematch.TakeRound(on_target, attempt(baseline));
  }
  return rematch.verdict();
}

class RematchTest : public testing::Test {
 protected:
  Random random_{1};
};

TEST_F(RematchTest, ASharedRaceOfAnyRateRarelyFailsARun) {
  constexpr int kSightings = 200;
  for (const double rate : {0.9, 0.5, 0.2, 0.05, 0.01}) {
    int alarms = 0;
    for (int i = 0; i < kSightings; ++i)
      alarms += RegressionsOf(AfterRematch(rate, rate, random_), {}).empty() ? 0 : 1;
    // A run has the sighting only at that rate. The margin is for the size of this sample.
    EXPECT_LT(rate * alarms / kSightings, 0.003) << rate;
  }
}

TEST_F(RematchTest, ARaceIsNotSharedWithALossAfterALaterChange) {
  const auto counts_beside = [](size_t step) {
    Verdict baseline = VerdictThatLoses({2}, "A", step);
    baseline.changes = {5, 10};
    Rematch rematch(VerdictThatLoses({2}, "A", 5), {});
    rematch.TakeRound({}, baseline);
    return !RegressionsOf(rematch.verdict(), {}).empty();
  };
  EXPECT_FALSE(counts_beside(8));
  EXPECT_TRUE(counts_beside(9));
}

TEST_F(RematchTest, ARaceMayTakeTheStreamThatTheBaselineEmpties) {
  const auto counts_beside = [](verdict::Bounds bounds) {
    Verdict own = VerdictThatLoses({});
    own.findings[0].impacts[0].effect = verdict::Effect::kStreamLost;
    Verdict baseline = VerdictThatLoses({1, 2});
    baseline.findings[0].impacts[0].bounds = std::move(bounds);
    Rematch rematch(own, {});
    rematch.TakeRound(baseline, baseline);
    return !RegressionsOf(rematch.verdict(), {}).empty();
  };
  EXPECT_FALSE(counts_beside({verdict::Bound::kOldest, verdict::Bound::kNewest}));
  EXPECT_TRUE(counts_beside({verdict::Bound::kOldest, verdict::Bound::kNotNewest}));
}

TEST_F(RematchTest, HarmThatOnlyTheBuildHasFailsHoweverRareItIs) {
  const auto counts = [&](double rate, bool has_time) {
    const Verdict verdict = AfterRematch(rate, 0, random_, has_time);
    EXPECT_EQ(RegressionsOf(verdict, {}).size(), 1U);
    return verdict.findings.front().recurrence;
  };
  EXPECT_EQ(counts(1, /*has_time=*/true).attempts, kRematchSightings);
  EXPECT_EQ(counts(0.1, /*has_time=*/true).seen, kRematchSightings);
  EXPECT_EQ(counts(0, /*has_time=*/true).baseline_attempts, kRematchRoundsMax);
  EXPECT_EQ(counts(0, /*has_time=*/false).baseline_attempts, 20U);
}

}  // namespace
}  // namespace atrest::policy
