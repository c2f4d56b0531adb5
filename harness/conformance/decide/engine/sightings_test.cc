#include "harness/conformance/decide/engine/sightings.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"

namespace atrest::engine {
namespace {

using policy::Gravity;
using policy::Retry;
using verdict::Rule;

// Each letter is a further attempt, in which "x" shows the difference. The rest lack it.
std::string Settled(Gravity gravity, const std::string& own, const std::string& baseline = "") {
  Sightings sightings(gravity);
  const verdict::Recurrence& counts = sightings.counts();
  for (Retry next = sightings.Next(true); next != Retry::kNone; next = sightings.Next(true)) {
    EXPECT_EQ(sightings.Decide(true, nullptr), Rule::kUnanswered);
    const bool is_own = next == Retry::kAlone;
    const size_t at = is_own ? counts.attempts - 1 : counts.baseline_attempts;
    sightings.Take(next, (is_own ? own : baseline).find('x', at) == at);
  }
  return policy::NameOfRule(sightings.Decide(true, nullptr)) + (", " + policy::CountsText(counts));
}

TEST(SightingsTest, TheRarerHarmIsTheMoreOftenTheBaselineMustLackIt) {
  EXPECT_EQ(Settled(Gravity::kHarm, "----"),
            "regression, seen in 1 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(Settled(Gravity::kHarm, "xx--"),
            "regression, seen in 3 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(Settled(Gravity::kHarm, "-xxx"),
            "regression, seen in 4 of 5 attempts, and in 0 of 10 on the baseline");
  EXPECT_EQ(Settled(Gravity::kHarm, "xxxx"),
            "regression, seen in 5 of 5 attempts, and in 0 of 5 on the baseline");
  EXPECT_EQ(Settled(Gravity::kHarm, "xxxx", "--x"),
            "baseline, seen in 5 of 5 attempts, and in 1 of 3 on the baseline");
}

TEST(SightingsTest, AFaultNeedsTwoSightingsAndAnAnswerFiveBeforeTheSecondMiss) {
  EXPECT_EQ(Settled(Gravity::kFault, "--x"), "flaky, seen in 1 of 3 attempts");
  EXPECT_EQ(Settled(Gravity::kFault, "-x"),
            "regression, seen in 2 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(Settled(Gravity::kAnswer, "--"), "flaky, seen in 1 of 3 attempts");
  EXPECT_EQ(Settled(Gravity::kAnswer, "x-xx-x"), "flaky, seen in 4 of 6 attempts");
  EXPECT_EQ(Settled(Gravity::kAnswer, "x-xxx"),
            "regression, seen in 5 of 6 attempts, and in 0 of 10 on the baseline");
}

TEST(SightingsTest, WithoutABaselineOnlyWhatCountsOnceIsCertainAtOnce) {
  EXPECT_EQ(Sightings(Gravity::kResult).Decide(false, nullptr), Rule::kNew);
  EXPECT_EQ(Sightings(Gravity::kFault).Decide(false, nullptr), Rule::kUnanswered);
}

TEST(SightingsTest, AttemptsAreBegunSideBySideButNoneThatIsUnlikelyToBeNeeded) {
  Sightings answer(Gravity::kAnswer);
  EXPECT_EQ(answer.Next(true, {.own = 1}), Retry::kAlone);
  EXPECT_EQ(answer.Next(true, {.own = 2}), Retry::kNone);
  EXPECT_EQ(Sightings(Gravity::kFault).Next(true, {.own = 2}), Retry::kNone);
  Sightings harm(Gravity::kHarm);
  EXPECT_EQ(harm.Next(true, {.own = 3}), Retry::kAlone);
  EXPECT_EQ(harm.Next(true, {.own = 4, .baseline = 4}), Retry::kOnBaseline);
  EXPECT_EQ(harm.Next(true, {.own = 4, .baseline = 5}), Retry::kNone);
  for (int i = 0; i < 4; ++i) harm.Take(Retry::kAlone, false);
  EXPECT_EQ(harm.Next(true, {.baseline = 19}), Retry::kOnBaseline);
  EXPECT_EQ(harm.Next(true, {.baseline = 20}), Retry::kNone);
}

}  // namespace
}  // namespace atrest::engine
