// What a baseline excuses, and how many attempts each side gets.
#include "harness/conformance/decide/policy/baseline.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::policy {
namespace {

using verdict::Effect;
using verdict::Finding;
using verdict::Kind;
using verdict::Verdict;

class BaselineTest : public testing::Test {
 protected:
  static Finding Failing(const std::string& evidence, size_t step = 5) {
    return {.oracle = verdict::Oracle::kModel,
            .message = evidence,
            .evidence = evidence,
            .step = step,
            .suite = verdict::Suite::kConformance};
  }
  static Finding Lost(std::vector<uint64_t> sequences, const char* stream = "A", size_t step = 5) {
    Finding finding = Failing("acked and lost", step);
    finding.impacts = {{Effect::kMessagesLost, stream, "", std::move(sequences)}};
    return finding;
  }
  static Verdict With(std::vector<Finding> findings, std::vector<Finding> survey = {}) {
    Verdict verdict;
    verdict.findings = std::move(findings);
    verdict.survey = std::move(survey);
    return verdict;
  }
  static Verdict Accepted(Finding loss) {
    loss.known = loss.defect = "js-4";
    loss.accepted_by = verdict::Rule::kKnownDefect;
    return With({std::move(loss)});
  }
  static Verdict Hang(size_t step) {
    Verdict verdict;
    verdict.kind = Kind::kTimeout;
    verdict.primary = {.message = "no answer", .step = step};
    return verdict;
  }

  // The rule and the counts of the first failure. Each side repeats its last verdict.
  std::string Outcome(const std::vector<Verdict>& own, const std::vector<Verdict>& other) const {
    std::vector<Attempt> attempts = {{own.front()}};
    std::vector<Verdict> baseline;
    while (attempts.size() + baseline.size() < 100) {
      const std::vector<Attempt> compared = Compared(attempts, baseline, rules_.mode);
      const Retry next = NextWithBaseline(compared, baseline, rules_);
      if (next == Retry::kNone) return FirstOf(AllVerdicts(compared, rules_));
      if (next == Retry::kOnBaseline) {
        baseline.push_back(other[std::min(baseline.size(), other.size() - 1)]);
      } else {
        attempts.push_back({own[std::min(attempts.size(), own.size() - 1)], next});
      }
    }
    return "no end";
  }
  std::string FirstOf(const std::vector<Verdict>& verdicts) const {
    for (const Verdict& verdict : verdicts) {
      const std::vector<Failure> failures = FailuresOf(verdict);
      if (failures.empty()) continue;
      return NameOfRule(RuleOf(failures[0], rules_.mode)) +
             (", " + CountsText(failures[0].finding().recurrence));
    }
    return "no failure";
  }
  bool Excuses(const Verdict& baseline, const Verdict& own) const {
    return Outcome({own}, {baseline}).starts_with("baseline");
  }

  AttemptRules rules_{.mode = {.is_campaign = true}, .is_alone = true};
  const Verdict pass_ = {};
  const Verdict loss_ = With({Lost({2, 3})});
};

TEST_F(BaselineTest, OnlyTheSameEffectInTheSamePlaceWithNoLessHarmExcuses) {
  EXPECT_TRUE(Excuses(loss_, loss_));
  EXPECT_TRUE(Excuses(With({Lost({1, 2, 3})}), loss_));
  EXPECT_FALSE(Excuses(With({Lost({2})}), loss_));
  EXPECT_FALSE(Excuses(With({Lost({3, 4, 5})}), loss_));
  EXPECT_FALSE(Excuses(With({Lost({2, 3}, "B")}), loss_));
  EXPECT_FALSE(Excuses(With({Lost({2, 3}, "A", 6)}), loss_));
  EXPECT_FALSE(Excuses(With({Lost({2, 3}, "A", 4), Lost({2, 3})}), loss_));
  Verdict other = loss_;
  other.findings[0].impacts[0].effect = Effect::kMessagesBack;
  EXPECT_FALSE(Excuses(other, loss_));
  other = loss_;
  other.findings[0].impacts[0].bounds = {verdict::Bound::kOneNode};
  EXPECT_FALSE(Excuses(other, loss_));
  EXPECT_TRUE(Excuses(loss_, other));
}

TEST_F(BaselineTest, WhatTheBaselineHasAlreadyLostIsNoRegression) {
  const auto without = [](Effect effect, const char* consumer, size_t step) {
    Finding gone = Failing("it is gone", step);
    gone.impacts = {{effect, "A", consumer}};
    Verdict verdict = With({gone});
    verdict.changes = {3, 9};
    return verdict;
  };
  EXPECT_TRUE(Excuses(without(Effect::kStreamLost, "", 5), loss_));
  EXPECT_FALSE(Excuses(without(Effect::kStreamLost, "", 6), loss_));
  EXPECT_FALSE(Excuses(without(Effect::kStreamLost, "", 5), With({Lost({2}, "B")})));
  EXPECT_FALSE(Excuses(without(Effect::kConsumerLost, "c", 5), loss_));

  Verdict back = loss_;
  back.findings[0].impacts[0].effect = Effect::kMessagesBack;
  EXPECT_TRUE(Excuses(loss_, back));
  EXPECT_FALSE(Excuses(With({Lost({2})}), back));

  Verdict gone = without(Effect::kStreamLost, "", 5);
  Verdict damaged = loss_;
  damaged.findings[0].oracle = gone.findings[0].oracle = verdict::Oracle::kExperiment;
  EXPECT_FALSE(Excuses(gone, loss_));
  damaged.findings[0].impacts[0].facts = {"damaged_block"};
  EXPECT_FALSE(Excuses(gone, damaged));
  gone.findings[0].impacts[0].facts = {"damaged_block"};
  EXPECT_TRUE(Excuses(gone, damaged));

  Finding old_key = Failing("the old key opens it");
  old_key.oracle = verdict::Oracle::kDisk;
  old_key.file = "jetstream/$G/streams/A/obs/c/meta.key";
  EXPECT_TRUE(Excuses(without(Effect::kConsumerLost, "c", 7), With({old_key})));
  EXPECT_FALSE(Excuses(without(Effect::kConsumerLost, "c", 8), With({old_key})));
  EXPECT_FALSE(Excuses(without(Effect::kConsumerLost, "d", 5), With({old_key})));
  old_key.requirement = "H-key-on-disk";
  EXPECT_FALSE(Excuses(without(Effect::kStreamLost, "", 5), With({old_key})));
}

TEST_F(BaselineTest, ACrashAtAnotherCallWithAnotherWarningIsAnotherBug) {
  const auto crash = [](const std::string& call, const std::string& warning) {
    Finding finding = Lost({2});
    finding.crash = std::make_shared<const verdict::CrashExample>();
    finding.trigger = "after " + call;
    finding.evidence = warning;
    return With({finding});
  };
  const Verdict baseline = crash("create *.blk", "corrupt state");
  EXPECT_TRUE(Excuses(baseline, crash("create *.blk", "the state is corrupt")));
  EXPECT_TRUE(Excuses(baseline, crash("create *.block", "corrupt state")));
  EXPECT_FALSE(Excuses(baseline, crash("rename *.key", "malformed message")));
}

TEST_F(BaselineTest, AFixNeedsFiveAttemptsOnEachSide) {
  std::vector<Attempt> own(4, {pass_});
  std::vector<Verdict> baseline(5, loss_);
  EXPECT_TRUE(FixesOf(own, baseline).empty());
  EXPECT_EQ(NextForFixes(own, baseline), Retry::kAlone);
  own.push_back({pass_});
  EXPECT_EQ(FixesOf(own, baseline).size(), 1U);
  EXPECT_EQ(NextForFixes(own, baseline), Retry::kNone);
  for (const Verdict& other : {With({Lost({2})}), Hang(2)}) {
    own.back() = {other};
    EXPECT_TRUE(FixesOf(own, baseline).empty());
  }
}

TEST_F(BaselineTest, ALesserLossAtTheSameCrashIsNoRegression) {
  const auto crash = [](Effect effect, size_t step, const std::string& call) {
    Finding finding = Lost({2}, "A", step);
    finding.impacts.front().effect = effect;
    finding.trigger = call;
    finding.crash = std::make_shared<const verdict::CrashExample>();
    return With({finding});
  };
  const Verdict greater = crash(Effect::kStreamLost, 5, "unsynced *.key lost");
  const Verdict lesser = crash(Effect::kMessagesLost, 5, "unsynced *.key lost");
  EXPECT_TRUE(Excuses(greater, lesser));
  EXPECT_FALSE(Excuses(lesser, greater));
  EXPECT_FALSE(Excuses(greater, crash(Effect::kMessagesLost, 6, "unsynced *.key lost")));
  EXPECT_FALSE(Excuses(greater, crash(Effect::kMessagesLost, 5, "rename *.blk")));
}

TEST_F(BaselineTest, AGreaterLossAtTheSameCrashIsNoFixButOneAtAnotherCrashHidesNone) {
  const auto crash = [](Effect effect, size_t step) {
    Finding finding = Lost({2}, "A", step);
    finding.impacts.front().effect = effect;
    finding.crash = std::make_shared<const verdict::CrashExample>();
    return finding;
  };
  const std::vector<Verdict> baseline(5, With({crash(Effect::kMessagesLost, 5)}));
  const auto fixes = [&](const Finding& own) {
    return FixesOf(std::vector<Attempt>(5, {With({own})}), baseline).size();
  };
  EXPECT_EQ(fixes(crash(Effect::kStreamLost, 5)), 0U);
  EXPECT_EQ(fixes(crash(Effect::kMessagesLost, 3)), 1U);
  Verdict without_crash;
  without_crash.kind = Kind::kFail;
  without_crash.primary = Lost({1}, "A", 9);
  EXPECT_TRUE(FixesOf(std::vector<Attempt>(5, {without_crash}), baseline).empty());
}

TEST_F(BaselineTest, ARaceThatOnlyChangesTheFormOfALossIsNoRegression) {
  Verdict whole = loss_;
  whole.findings[0].impacts[0].effect = Effect::kStreamLost;
  EXPECT_TRUE(Outcome({whole, loss_}, {loss_}).starts_with("baseline"));
  EXPECT_TRUE(Outcome({whole}, {loss_}).starts_with("regression"));
  EXPECT_TRUE(Outcome({whole, pass_}, {With({Lost({2})})}).starts_with("regression"));
}

TEST_F(BaselineTest, ADefectThatHasReturnedIsNotProvedAgain) {
  rules_ = {};
  const Verdict known = Accepted(Lost({2}));
  EXPECT_EQ(Outcome({known}, {pass_}),
            "regression, seen in 3 of 3 attempts, and in 0 of 5 on the baseline");
  rules_.mode.has_returned = [](const std::string& defect) { return defect == "js-4"; };
  EXPECT_EQ(Outcome({known}, {pass_}),
            "regression, seen in 1 of 1 attempt, and in 0 of 1 on the baseline");
}

TEST_F(BaselineTest, AFailureStandsForAllThatItsSurveyHasFound) {
  Verdict wider = With(loss_.findings, {Lost({1}, "B", 9)});
  EXPECT_TRUE(Excuses(wider, wider));
  EXPECT_FALSE(Excuses(loss_, wider));
  wider = loss_;
  wider.unobserved = {"no answer", Kind::kTimeout, /*is_of_survey=*/true};
  EXPECT_FALSE(Excuses(loss_, wider));
}

TEST_F(BaselineTest, AFailureWithoutAnEffectMustKeepItsNamesAndCounts) {
  const Verdict own = With({Failing("node a: 3 messages of A from port 40123")});
  EXPECT_TRUE(Excuses(With({Failing("node b: 3 messages of A from port 51000")}), own));
  EXPECT_FALSE(Excuses(With({Failing("node a: 4 messages of A from port 40123")}), own));
  EXPECT_FALSE(Excuses(With({Failing("node a: 3 messages of B from port 40123")}), own));
}

TEST_F(BaselineTest, WhatAServerMakesUpMayDiffer) {
  const auto are_same = [&](const char* one, const char* other) {
    return Excuses(With({Failing(one)}), With({Failing(other)}));
  };
  EXPECT_TRUE(are_same("obs/$MQTT_rmsgs_I982ozSBKAR0KBgEjwhWuZ/meta.key",
                       "obs/$MQTT_rmsgs_q7LmT0aaXc41PzzEjwh9Qe/meta.key"));
  EXPECT_TRUE(are_same("no answer within 500 ms", "no answer within 1000 ms"));
  EXPECT_FALSE(are_same("obs/shipping/meta.key", "obs/auditing/meta.key"));
  EXPECT_TRUE(are_same(R"("a" is "\x01 \"b")", R"("a" is "c\x9f")"));
  EXPECT_FALSE(are_same(R"("a#000001" is "\x01")", R"("a#000002" is "\x01")"));
}

TEST_F(BaselineTest, AFailureOfOneMessageIsComparedByItsFactsAndNotByItsWords) {
  Finding own = Failing("A:1 came as this");
  own.symptom = "must be unchanged";
  own.record = "A:1";
  const auto is_excused_if = [&](auto member, auto value) {
    Finding other = own;
    other.*member = value;
    return Excuses(With({other}), With({own}));
  };
  EXPECT_TRUE(is_excused_if(&Finding::message, "A:1 came as that"));
  EXPECT_FALSE(is_excused_if(&Finding::symptom, "must be delivered"));
  EXPECT_FALSE(is_excused_if(&Finding::record, "A:2"));
}

TEST_F(BaselineTest, ALossAtAPowerFailureExcusesNoneAtAKill) {
  const auto under = [&](verdict::CrashModel model) {
    Verdict verdict = loss_;
    verdict.findings[0].crash =
        std::make_shared<verdict::CrashExample>(verdict::CrashExample{.model = model});
    return verdict;
  };
  EXPECT_TRUE(Excuses(under(verdict::CrashModel::kKill), under(verdict::CrashModel::kXfs)));
  EXPECT_FALSE(Excuses(under(verdict::CrashModel::kXfs), under(verdict::CrashModel::kKill)));
}

TEST_F(BaselineTest, TheRarerAFailureIsTheMoreAttemptsTheBaselineGets) {
  EXPECT_EQ(Outcome({loss_}, {loss_}),
            "baseline, seen in 2 of 2 attempts, and in 1 of 1 on the baseline");
  EXPECT_EQ(Outcome({loss_}, {pass_}),
            "regression, seen in 3 of 3 attempts, and in 0 of 5 on the baseline");
  EXPECT_EQ(Outcome({loss_, pass_, loss_}, {pass_}),
            "regression, seen in 2 of 3 attempts, and in 0 of 10 on the baseline");
  EXPECT_EQ(Outcome({loss_, pass_}, {pass_}),
            "regression, seen in 1 of 3 attempts, and in 0 of 20 on the baseline");
  EXPECT_EQ(Outcome({loss_, pass_}, {pass_, pass_, loss_}),
            "baseline, seen in 1 of 3 attempts, and in 1 of 3 on the baseline");
  EXPECT_EQ(Outcome({loss_, pass_}, {Hang(1)}),
            "regression, seen in 1 of 3 attempts, and in 0 of 3 on the baseline");
}

TEST_F(BaselineTest, ALargerLossInARepetitionCounts) {
  EXPECT_EQ(Outcome({loss_, With({Lost({1, 2, 3})}), loss_}, {loss_}),
            "regression, seen in 1 of 3 attempts, and in 0 of 20 on the baseline");
}

TEST_F(BaselineTest, AHarmlessFailureThatShowsOnceNeedsTheBaselineOnlyInACampaign) {
  const Verdict late = With({Failing("late")});
  EXPECT_EQ(Outcome({late, pass_}, {pass_}),
            "flaky, seen in 1 of 3 attempts, and in 0 of 10 on the baseline");
  EXPECT_EQ(Outcome({late, pass_}, {late}),
            "baseline, seen in 1 of 3 attempts, and in 1 of 1 on the baseline");
  rules_.mode.is_campaign = false;
  EXPECT_EQ(Outcome({With({Failing("late")}), pass_}, {pass_}), "flaky, seen in 1 of 3 attempts");
  EXPECT_EQ(Outcome({Hang(3), pass_}, {pass_}), "flaky, seen in 1 of 2 attempts");
}

TEST_F(BaselineTest, OnlyACampaignAcceptsAHangAndOnlyInTheSameStep) {
  EXPECT_EQ(Outcome({Hang(3)}, {pass_}),
            "unanswered, seen in 2 of 2 attempts, and in 0 of 10 on the baseline");
  EXPECT_FALSE(Excuses(Hang(2), Hang(3)));
  EXPECT_TRUE(Excuses(Hang(3), Hang(3)));
  rules_.mode.is_campaign = false;
  EXPECT_EQ(Outcome({Hang(3)}, {Hang(3)}), "unanswered, seen in 2 of 2 attempts");
}

TEST_F(BaselineTest, ARaceIsComparedByItsKindAndSize) {
  const auto excuses = [&](const Finding& other) {
    return Outcome({loss_, pass_}, {With({other})}).starts_with("baseline");
  };
  EXPECT_TRUE(excuses(Lost({8, 9}, "A", 7)));
  EXPECT_FALSE(excuses(Lost({8})));
  EXPECT_FALSE(excuses(Lost({8, 9}, "B")));
  // A loss that both always have does not excuse a further one.
  EXPECT_TRUE(
      Outcome({With({Lost({7}, "A", 9), Lost({2, 3})}), loss_}, {loss_}).starts_with("regression"));
}

TEST_F(BaselineTest, ASignatureYieldsToABaselineThatSteadilyLosesLess) {
  rules_.is_alone = false;
  const Verdict known = Accepted(Lost({2, 3}));
  const Verdict less = With({Lost({2})});
  EXPECT_EQ(Outcome({known}, {With({Lost({4, 5})})}),
            "known-defect, seen in 1 of 1 attempt, and in 1 of 1 on the baseline");
  EXPECT_EQ(Outcome({known}, {less}),
            "regression, seen in 3 of 3 attempts, and in 0 of 5 on the baseline");
  EXPECT_EQ(Outcome({known, pass_}, {pass_}),
            "regression, seen in 1 of 3 attempts, and in 0 of 20 on the baseline");
  EXPECT_TRUE(Outcome({known}, {pass_, pass_, loss_}).starts_with("known-defect"));
  EXPECT_TRUE(Outcome({known, pass_}, {less, pass_}).starts_with("known-defect"));
  EXPECT_TRUE(Outcome({known}, {Hang(1)}).starts_with("known-defect"));
}

TEST_F(BaselineTest, ABaselineOutranksASuppliedListButNotTheUsersOwn) {
  Finding listed = Lost({2, 3});
  listed.known = "a reason";
  listed.accepted_by = verdict::Rule::kListed;
  listed.listing = {listed.known, "js-21", /*is_supplied=*/true};
  EXPECT_TRUE(Outcome({With({listed})}, {pass_}).starts_with("regression"));
  EXPECT_TRUE(Outcome({With({listed})}, {pass_, loss_}).starts_with("listed"));
  EXPECT_TRUE(Outcome({With({listed}), pass_}, {pass_}).starts_with("listed"));
  listed.listing.is_supplied = false;
  EXPECT_TRUE(Outcome({With({listed})}, {pass_}).starts_with("listed"));
}

}  // namespace
}  // namespace atrest::policy
