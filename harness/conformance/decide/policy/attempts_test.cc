// When a scenario is run again, and which of its failures count afterwards.
#include "harness/conformance/decide/policy/attempts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/exit_code.h"

namespace atrest::policy {
namespace {

using verdict::Kind;
using verdict::Oracle;

class AttemptsTest : public testing::Test {
 protected:
  static verdict::Verdict Of(Kind kind, const std::string& message = "") {
    verdict::Verdict verdict;
    verdict.scenario = "a/b";
    verdict.kind = kind;
    verdict.primary.message = verdict.primary.evidence = message;
    return verdict;
  }
  static verdict::Verdict Pass() { return Of(Kind::kPass); }
  static verdict::Verdict Fail(const std::string& message = "it was late") {
    return Of(Kind::kFail, message);
  }
  static verdict::Verdict Timeout() { return Of(Kind::kTimeout, "no answer"); }
  static verdict::Verdict With(verdict::Verdict verdict, const char* requirement) {
    verdict.findings.push_back({.oracle = Oracle::kDisk, .requirement = requirement});
    return verdict;
  }
  static verdict::Verdict Known(verdict::Verdict verdict) {
    verdict.primary.known = "it is listed";
    return verdict;
  }

  // Returns the exit code. The repetitions must use up `later` exactly.
  int Confirmed(std::vector<verdict::Verdict> first, std::deque<verdict::Verdict> later) {
    summary_.verdicts = std::move(first);
    summary_.notices.clear();
    const AttemptRules rules{.mode = ModeOf(summary_), .is_alone = true};
    const auto confirm = [&](size_t index) {
      std::vector<Attempt> attempts = {{summary_.verdicts[index]}};
      for (; !later.empty() && NextAttempt(attempts, rules) == Retry::kAlone; later.pop_front())
        attempts.push_back({later.front(), Retry::kAlone});
      EXPECT_EQ(NextAttempt(attempts, rules), Retry::kNone);
      return VerdictOfAttempts(attempts, rules);
    };
    ConfirmFailures(confirm, summary_);
    EXPECT_TRUE(later.empty());
    return static_cast<int>(ExitCodeOf(summary_));
  }

  verdict::RunSummary summary_;
};

TEST_F(AttemptsTest, AGeneratedCaseIsRepeatedAFewTimesUntilItIsDecided) {
  const AttemptRules rules{.mode = {.is_campaign = true}, .is_alone = true};
  const Attempt inconclusive{Of(Kind::kUndecided), Retry::kAlone};
  std::vector<Attempt> attempts(2, inconclusive);
  EXPECT_EQ(NextAttempt(attempts, rules), Retry::kAlone);
  EXPECT_EQ(NextAttempt(attempts, {.is_alone = true}), Retry::kNone);
  attempts.push_back({Pass(), Retry::kAlone});
  EXPECT_EQ(NextAttempt(attempts, rules), Retry::kNone);
  EXPECT_EQ(VerdictOfAttempts(attempts, rules).kind, Kind::kPass);
  EXPECT_EQ(NextAttempt(std::vector(6, inconclusive), rules), Retry::kNone);
}

TEST_F(AttemptsTest, TheLastAttemptAndThoseItReplacedDecideTheNext) {
  using enum Retry;
  const auto disturbed = [](verdict::Verdict verdict, Retry reason = kNone) {
    return Attempt{std::move(verdict), reason, false, "an election"};
  };
  verdict::Verdict missed = Of(Kind::kSkipped);
  missed.obstacle = verdict::Obstacle::kUnreached;
  verdict::Verdict exact = Fail();
  exact.suite = verdict::Suite::kCompatibility;
  const Attempt election{exact, kAfterElection, true};
  const struct {
    const char* name;
    std::vector<Attempt> attempts;
    AttemptRules rules;
    Retry next;
  } cases[] = {
      {"a pass", {{Pass()}}, {}, kNone},
      {"a failure", {{Fail()}}, {}, kNone},
      {"disturbed", {disturbed(Fail())}, {}, kAfterDisturbance},
      {"disturbed and known", {disturbed(Known(Fail()))}, {}, kNone},
      {"the same twice", {disturbed(Fail()), disturbed(Fail(), kAfterDisturbance)}, {}, kNone},
      {"three different ones",
       {disturbed(Fail("a")), disturbed(Fail("b"), kAfterDisturbance),
        disturbed(Fail("c"), kAfterDisturbance)},
       {},
       kNone},
      {"disturbed with a leak", {disturbed(With(Fail(), "H-key-on-disk"))}, {}, kNone},
      {"an election in conformance", {{Fail(), kNone, true}}, {}, kNone},
      {"four elections", std::vector(4, election), {}, kAfterElection},
      {"five elections", std::vector(5, election), {}, kNone},
      {"a timeout", {{Timeout()}}, {}, kMorePatiently},
      {"two timeouts", {{Timeout()}, {Timeout(), kMorePatiently}}, {}, kNone},
      {"a known timeout", {{Known(Timeout())}}, {}, kNone},
      {"a trusted timeout", {{Timeout()}}, {.trusts_timeouts = true}, kNone},
      {"a timeout after a loss", {{With(Timeout(), "J-acked-stored")}}, {}, kNone},
      {"a missed effect", {{missed}, {missed, kForEffect}}, {}, kForEffect},
      {"three missed effects", {{missed}, {missed, kForEffect}, {missed, kForEffect}}, {}, kNone},
      {"a missed effect with a leak", {{With(missed, "H-key-on-disk")}}, {}, kNone},
      {"a race that was won", {{Pass()}, {Pass(), kForRace}}, {.race_attempts = 3}, kForRace},
      {"a race that was lost", {{Fail()}}, {.race_attempts = 3}, kNone},
      {"three races",
       {{Pass()}, {Pass(), kForRace}, {Pass(), kForRace}},
       {.race_attempts = 3},
       kNone},
      {"disturbed alone",
       {{Fail()}, disturbed(Fail(), kAlone)},
       {.is_alone = true},
       kAfterDisturbance},
      {"a replaced failure is no second one",
       {{Fail()}, disturbed(Fail(), kAlone), {Pass(), kAfterDisturbance}},
       {.is_alone = true},
       kAlone},
  };
  for (const auto& each : cases)
    EXPECT_EQ(NextAttempt(each.attempts, each.rules), each.next) << each.name;
}

TEST_F(AttemptsTest, AReplacedAttemptLeavesOnlyItsExposures) {
  const std::vector<Attempt> attempts = {{With(With(Timeout(), "D-01"), "K-index-rebuild")},
                                         {Pass(), Retry::kMorePatiently}};
  summary_.verdicts = {VerdictOfAttempts(attempts, {})};
  const verdict::Verdict& verdict = summary_.verdicts.front();
  EXPECT_EQ(verdict.kind, Kind::kPass);
  EXPECT_THAT(verdict.trace, testing::ElementsAre("a first attempt timed out: no answer"));
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings.front().requirement, "D-01");
  EXPECT_EQ(ExitCodeOf(summary_), ExitCode::kFailed);
}

TEST_F(AttemptsTest, AFailureThatDoesNotRecurIsReportedButDoesNotCount) {
  EXPECT_EQ(Confirmed({Fail()}, {Pass(), Pass()}), 0);
  EXPECT_THAT(
      summary_.notices,
      testing::ElementsAre("a/b failed in 1 of 3 attempts, which does not count: it was late"));
}

TEST_F(AttemptsTest, AFailureThatRecursCounts) {
  EXPECT_EQ(Confirmed({Fail()}, {Fail()}), 1);
  EXPECT_THAT(summary_.notices, testing::ElementsAre("a/b failed in 2 of 2 attempts."));
  EXPECT_EQ(Confirmed({Fail()}, {Pass(), Fail()}), 1);
  EXPECT_THAT(summary_.notices, testing::ElementsAre("a/b failed in 2 of 3 attempts."));
}

TEST_F(AttemptsTest, OnlyACleanAttemptExcusesAFailure) {
  EXPECT_EQ(Confirmed({Fail()}, {Timeout(), Timeout()}), 1);
}

TEST_F(AttemptsTest, ALostMessageCountsEvenOnce) {
  verdict::Verdict loss = Fail();
  loss.primary.harm = verdict::Harm::kLoss;
  EXPECT_EQ(Confirmed({loss}, {Pass()}), 1);
  EXPECT_THAT(summary_.notices.front(), testing::StartsWith("a/b failed in 1 of 2 attempts. A"));
  EXPECT_EQ(Confirmed({Timeout()}, {loss}), 1);
}

TEST_F(AttemptsTest, ASecretOnDiskCountsEvenOnceUnlessItIsListed) {
  for (const char* requirement : {"H-key-on-disk", "H-plaintext-copy", "H-js-converted", "D-10"}) {
    verdict::Verdict leak = With(Pass(), requirement);
    EXPECT_EQ(Confirmed({leak}, {Pass()}), 1) << requirement;
    leak.findings.front().known = "it is listed";
    EXPECT_EQ(Confirmed({leak}, {}), 0) << requirement;
  }
}

TEST_F(AttemptsTest, CitingARequirementAboutSecretsExposesNone) {
  verdict::Verdict late = Fail();
  late.primary.oracle = Oracle::kExpectation;
  late.primary.requirement = "J-encrypted";
  EXPECT_EQ(Confirmed({late}, {Pass(), Pass()}), 0);
}

TEST_F(AttemptsTest, ATimeoutIsInconclusiveOnlyIfItRecurs) {
  EXPECT_EQ(Confirmed({Timeout()}, {Pass()}), 0);
  EXPECT_EQ(Confirmed({Timeout()}, {Timeout()}), 2);
  EXPECT_EQ(Confirmed({Of(Kind::kHarnessError)}, {Of(Kind::kHarnessError)}), 2);
}

TEST_F(AttemptsTest, ADifferenceOfAnOpaqueFormatIsNotTriedAgain) {
  verdict::Verdict difference = Fail();
  difference.primary.requirement = "K-start-silent";
  summary_.has_own_format = true;
  EXPECT_EQ(Confirmed({difference}, {}), 0);
  EXPECT_EQ(Confirmed({With(difference, "H-key-on-disk")}, {difference}), 1);
}

TEST_F(AttemptsTest, ABrokenServerIsNotTriedAgainForEveryScenario) {
  EXPECT_EQ(Confirmed(std::vector(50, Fail()), {Fail()}), 1);
  EXPECT_THAT(summary_.notices.back(), testing::HasSubstr("49 other scenarios"));
  EXPECT_EQ(
      Confirmed({Fail("one"), Fail("two"), Fail("three"), Fail("four")}, {Fail(), Fail(), Fail()}),
      1);
}

TEST_F(AttemptsTest, ManyAccidentsAreAllTriedAgain) {
  EXPECT_EQ(Confirmed(std::vector(10, Timeout()), std::deque(10, Pass())), 0);
}

TEST_F(AttemptsTest, APanicCountsEvenOnceButALackOfMemoryDoesNot) {
  const auto ended = [](const std::string& how) { return Of(Kind::kCrashed, how); };
  for (const char* how : {"exit 2, panic: nil map", "node b: exit 2", "signal 11"})
    EXPECT_EQ(Confirmed({ended(how)}, {Pass()}), 1) << how;
  for (const char* how : {"signal 9", "exit 2, fatal error: runtime: out of memory"})
    EXPECT_EQ(Confirmed({ended(how)}, {Pass(), Pass()}), 0) << how;
}

TEST_F(AttemptsTest, ALossOutlastsATimeoutButNotADisturbance) {
  std::vector<Attempt> attempts = {{With(Timeout(), "J-acked-stored")},
                                   {Pass(), Retry::kMorePatiently}};
  EXPECT_EQ(VerdictOfAttempts(attempts, {}).findings.size(), 1U);
  attempts.front().disturbance = "an election";
  EXPECT_TRUE(VerdictOfAttempts(attempts, {}).findings.at(0).recurrence.is_outvoted);
}

TEST_F(AttemptsTest, ALossThatOutlastsItsDisturbanceCounts) {
  verdict::Verdict loss = Fail("the stream A is lost");
  loss.primary.oracle = Oracle::kModel;
  loss.primary.step = 5;
  loss.primary.impacts = {{verdict::Effect::kStreamLost, "A"}};
  std::vector<Attempt> attempts = {{.verdict = loss, .disturbance = "no leader"}};
  const Retry reason = NextAttempt(attempts, {});
  EXPECT_NE(reason, Retry::kNone);
  attempts.front().lasting_losses = {5};
  EXPECT_EQ(NextAttempt(attempts, {}), Retry::kNone);

  attempts.push_back({Pass(), reason});
  EXPECT_EQ(VerdictOfAttempts(attempts, {}).findings.size(), 1U);
  attempts.front().lasting_losses = {4};
  const verdict::Verdict late = VerdictOfAttempts(attempts, {});
  ASSERT_EQ(late.findings.size(), 1U);
  EXPECT_EQ(RuleOf({late, late.findings.front()}, {}), verdict::Rule::kFlaky);
  EXPECT_EQ(late.unchecked.size(), 1U);
  // A settled verdict may be the first attempt of a comparison with the baseline.
  const Attempt compared = Compared(std::vector{Attempt{late}}, std::vector{Pass()}, {}).front();
  EXPECT_TRUE(compared.verdict.findings.front().recurrence.is_outvoted);
}

}  // namespace
}  // namespace atrest::policy
