#include "harness/conformance/decide/engine/parts.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/difference.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::engine {
namespace {

using policy::Retry;
using verdict::Effect;
using verdict::Finding;
using verdict::Rule;
using verdict::Verdict;

// A server with eight cases, whose fault says what each execution shows.
class PartsTest : public testing::Test {
 protected:
  using Fault = std::function<std::vector<Finding>(const Members&)>;

  static Finding Harm(Effect effect, const std::string& subject, const Members& members,
                      const std::string& disturbance = "") {
    Finding finding{.oracle = verdict::Oracle::kModel, .requirement = "J-kept", .message = subject};
    finding.cause = verdict::NameIn(verdict::kEffects, effect);
    finding.impacts = {{effect, subject, "", {1}}};
    finding.suite = verdict::Suite::kConformance;
    finding.failed_case = std::make_shared<const verdict::FailedCase>(
        verdict::FailedCase{.subject = subject, .members = members, .disturbance = disturbance});
    return finding;
  }

  static bool Has(const Members& members, const char* name) {
    return std::ranges::contains(members, name);
  }

  // The fault strikes in the first execution only.
  static Fault Once(Effect effect, const std::string& disturbance = "") {
    return [=, is_first = true](const Members& members) mutable {
      return std::exchange(is_first, false) ? std::vector{Harm(effect, "c", members, disturbance)}
                                            : std::vector<Finding>();
    };
  }

  Verdict Execute(const Fault& fault, const Members& members) const {
    Verdict verdict;
    verdict.scenario = "short/encrypted/after_stop";
    verdict.kind = kind_;
    verdict.enumeration = enumeration_;
    verdict.survey = fault(members.empty() ? all_ : members);
    std::vector<Finding> first_of_each;
    for (const Finding& seen : verdict.survey) {
      if (!std::ranges::contains(first_of_each, seen.cause, &Finding::cause))
        first_of_each.push_back(seen);
    }
    return WithViolations(verdict, first_of_each);
  }

  // With a baseline, there are the two calls of a run.
  Verdict Settled(const Fault& build, const Fault& baseline = {}) {
    Parts parts{.execute =
                    [&](const Members& members, Retry reason) {
                      if (reason == Retry::kOnBaseline) on_baseline_.push_back(members);
                      return Execute(reason == Retry::kOnBaseline ? baseline : build, members);
                    },
                .confirms_later = baseline != nullptr};
    std::optional<Verdict> doubtful;
    const Plan plan{[&](Retry reason) {
                      const bool is_given = doubtful && reason == Retry::kNone;
                      return policy::Attempt{is_given ? *doubtful : Execute(build, {})};
                    },
                    [&](const Verdict&) {
                      return policy::AttemptRules{.is_alone = doubtful.has_value(),
                                                  .seeks_fixes = seeks_fixes_ && !doubtful};
                    },
                    baseline != nullptr};
    doubtful = SettleInParts(plan, parts).value();
    return std::exchange(parts.confirms_later, false) ? SettleInParts(plan, parts).value()
                                                      : *doubtful;
  }

  static ExitCode CodeOf(const Verdict& verdict) {
    verdict::RunSummary summary;
    summary.verdicts = {verdict};
    return policy::ExitCodeOf(summary);
  }

  const Members all_ = {"a", "b", "c", "d", "e", "f", "g", "h"};
  const Fault correct_ = [](const Members&) { return std::vector<Finding>(); };
  verdict::Kind kind_ = verdict::Kind::kPass;
  bool seeks_fixes_ = false;
  std::shared_ptr<const verdict::Enumeration> enumeration_;
  std::vector<Members> on_baseline_;
};

TEST_F(PartsTest, HarmThatNeedsAnotherCaseKeepsExactlyThatOne) {
  const Verdict verdict = Settled([](const Members& members) {
    return Has(members, "c") && Has(members, "g")
               ? std::vector{Harm(Effect::kMessagesBack, "c", members)}
               : std::vector<Finding>();
  });
  ASSERT_EQ(CodeOf(verdict), ExitCode::kFailed);
  EXPECT_EQ(verdict.primary.failed_case->members, (Members{"c", "g"}));
}

TEST_F(PartsTest, TheSearchForOneCompanionExecutesAtMostHalfOfTheOthers) {
  size_t largest_part = 0;
  const Verdict verdict = Settled([&](const Members& members) {
    if (members != all_) largest_part = std::max(largest_part, members.size());
    return Has(members, "c") && Has(members, "b")
               ? std::vector{Harm(Effect::kMessagesBack, "c", members)}
               : std::vector<Finding>();
  });
  EXPECT_EQ(verdict.primary.failed_case->members, (Members{"b", "c"}));
  EXPECT_EQ(largest_part, 5U);
}

TEST_F(PartsTest, ALossThatIsSeenOnceCountsWithAllItsCases) {
  const Verdict verdict = Settled(Once(Effect::kMessagesLost));
  ASSERT_EQ(CodeOf(verdict), ExitCode::kFailed);
  EXPECT_EQ(verdict.primary.failed_case->members, all_);
  EXPECT_TRUE(verdict.primary.recurrence.is_race());
}

TEST_F(PartsTest, WhatDoesNotCountStaysInTheVerdictUnderTheRuleFlaky) {
  for (const Fault& fault : {Once(Effect::kMessagesBack), Once(Effect::kMessagesLost, "a timer")}) {
    const Verdict verdict = Settled(fault);
    EXPECT_EQ(CodeOf(verdict), ExitCode::kAsExpected);
    ASSERT_EQ(verdict.findings.size(), 1U);
    EXPECT_EQ(policy::RuleOf({verdict, verdict.findings[0]}, {}), Rule::kFlaky);
  }
}

TEST_F(PartsTest, ADisturbedLossCountsOnceItHasBeenSeenTwice) {
  size_t in_store = 0;
  const Verdict verdict = Settled([&](const Members& members) {
    return members == all_ && ++in_store % 2 == 1
               ? std::vector{Harm(Effect::kMessagesLost, "c", members, "a timer")}
               : std::vector<Finding>();
  });
  EXPECT_EQ(CodeOf(verdict), ExitCode::kFailed);
}

TEST_F(PartsTest, HarmThatOnlyARepetitionMeetsCountsToo) {
  size_t executions = 0;
  const Verdict verdict = Settled([&](const Members& members) {
    if (++executions > 2) return std::vector<Finding>();
    return std::vector{
        Harm(executions == 1 ? Effect::kMessagesBack : Effect::kMessagesLost, "c", members)};
  });
  ASSERT_EQ(CodeOf(verdict), ExitCode::kFailed);
  EXPECT_EQ(verdict::HarmOf(verdict.primary), verdict::Harm::kLoss);
}

TEST_F(PartsTest, AfterItsFirstAttemptTheBaselineGetsOnlyTheSmallerCase) {
  const Verdict verdict = Settled(
      [](const Members& members) { return std::vector{Harm(Effect::kMessagesLost, "c", members)}; },
      correct_);
  EXPECT_EQ(policy::RuleOf(verdict, {}), Rule::kRegression);
  EXPECT_EQ(on_baseline_, (std::vector<Members>{{}, {"c"}, {"c"}, {"c"}, {"c"}, {"c"}}));
}

TEST_F(PartsTest, ABaselineThatSharesTheSmallerCaseExcusesNoFurtherHarm) {
  const auto losing = [](const Members& lost) {
    return [lost](const Members& members) {
      std::vector<Finding> harm;
      for (const std::string& name : lost) {
        if (Has(members, name.c_str())) harm.push_back(Harm(Effect::kMessagesLost, name, members));
      }
      return harm;
    };
  };
  EXPECT_EQ(policy::RuleOf(Settled(losing({"c"}), losing({"c"})), {}), Rule::kBaseline);
  EXPECT_EQ(policy::RuleOf(Settled(losing({"c", "f"}), losing({"c"})), {}), Rule::kRegression);
}

TEST_F(PartsTest, KnownHarmThatAlwaysShowsBesideAnotherCaseMustShowOnTheBaselineToo) {
  const auto known = [](const Members& members) {
    Finding finding = Harm(Effect::kMessagesBack, "c", members);
    finding.defect = finding.known = "js-67";
    finding.accepted_by = Rule::kKnownDefect;
    return Has(members, "c") && Has(members, "g") ? std::vector{finding} : std::vector<Finding>();
  };
  EXPECT_EQ(CodeOf(Settled(known, known)), ExitCode::kAsExpected);
  EXPECT_EQ(policy::RuleOf(Settled(known, correct_), {}), Rule::kRegression);

  on_baseline_.clear();
  const Fault race = [&, is_first = true](const Members& members) mutable {
    return std::exchange(is_first, false) ? known(members) : std::vector<Finding>();
  };
  EXPECT_EQ(CodeOf(Settled(race, correct_)), ExitCode::kAsExpected);
  EXPECT_FALSE(std::ranges::contains(on_baseline_, all_));
}

TEST_F(PartsTest, AFixIsSteadyHarmOfTheBaselineInACaseThatTheBuildLeavesWhole) {
  seeks_fixes_ = true;
  const auto harming = [](Effect effect) {
    return [effect](const Members& members) {
      return Has(members, "c") ? std::vector{Harm(effect, "c", members)} : std::vector<Finding>();
    };
  };
  EXPECT_EQ(Settled(correct_, harming(Effect::kMessagesLost)).fixes.size(), 1U);
  EXPECT_EQ(on_baseline_, (std::vector<Members>{{}, {"c"}, {"c"}, {"c"}, {"c"}}));
  EXPECT_TRUE(Settled(correct_, Once(Effect::kMessagesLost)).fixes.empty());
  EXPECT_TRUE(Settled(harming(Effect::kStreamLost), harming(Effect::kMessagesLost)).fixes.empty());
  enumeration_ = std::make_shared<const verdict::Enumeration>();  // No case has taken effect.
  EXPECT_TRUE(Settled(correct_, harming(Effect::kMessagesLost)).fixes.empty());
}

TEST_F(PartsTest, AnUnfinishedVerdictDoesNotPassThoughAllItsHarmIsAccepted) {
  kind_ = verdict::Kind::kTimeout;
  const Fault fault = [](const Members& members) {
    return std::vector{Harm(Effect::kMessagesLost, "c", members)};
  };
  EXPECT_EQ(CodeOf(Settled(fault, fault)), ExitCode::kUndecided);
  EXPECT_EQ(CodeOf(Settled(fault, correct_)), ExitCode::kFailed);
}

// Each letter is a further attempt, in which "x" shows the difference. The rest lack it.
std::string SettledDifference(policy::Gravity gravity, const std::string& own,
                              const std::string& baseline = "") {
  Finding seen{.oracle = verdict::Oracle::kReference, .cause = "state.first_seq"};
  seen.suite = verdict::Suite::kConformance;
  seen.failed_case = std::make_shared<const verdict::FailedCase>();
  size_t made[2] = {};
  const auto execute = [&](const Members& /*members*/, Retry reason) {
    const bool is_own = reason != Retry::kOnBaseline;
    const size_t at = made[is_own ? 0 : 1]++;
    return (is_own ? own : baseline).find('x', at) == at ? WithViolations({}, {seen}) : Verdict();
  };
  const verdict::Recurrence counts =
      SettleFinding(seen, {.sightings = policy::SightingsNeeded(gravity), .attempts_min = 5},
                    /*has_baseline=*/true, {.execute = execute})
          .recurrence;
  return policy::NameOfRule(policy::RuleOfRepeated(verdict::Kind::kFail, counts)) +
         (", " + policy::CountsText(counts));
}

TEST(SettleFindingTest, TheRarerHarmIsTheMoreOftenTheBaselineMustLackIt) {
  using enum policy::Gravity;
  EXPECT_EQ(SettledDifference(kHarm, "----"),
            "regression, seen in 1 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(SettledDifference(kHarm, "xx--"),
            "regression, seen in 3 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(SettledDifference(kHarm, "-xxx"),
            "regression, seen in 4 of 5 attempts, and in 0 of 10 on the baseline");
  EXPECT_EQ(SettledDifference(kHarm, "xxxx"),
            "regression, seen in 5 of 5 attempts, and in 0 of 5 on the baseline");
  EXPECT_EQ(SettledDifference(kHarm, "xxxx", "--x"),
            "baseline, seen in 5 of 5 attempts, and in 1 of 3 on the baseline");
}

TEST(SettleFindingTest, AFaultNeedsTwoSightingsAndAnAnswerFiveBeforeTheSecondMiss) {
  using enum policy::Gravity;
  EXPECT_EQ(SettledDifference(kFault, "--x"), "flaky, seen in 1 of 3 attempts");
  EXPECT_EQ(SettledDifference(kFault, "-x"),
            "regression, seen in 2 of 5 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(SettledDifference(kAnswer, "--"), "flaky, seen in 1 of 3 attempts");
  EXPECT_EQ(SettledDifference(kAnswer, "x-xx-x"), "flaky, seen in 4 of 6 attempts");
  EXPECT_EQ(SettledDifference(kAnswer, "x-xxx"),
            "regression, seen in 5 of 6 attempts, and in 0 of 10 on the baseline");
}

}  // namespace
}  // namespace atrest::engine
