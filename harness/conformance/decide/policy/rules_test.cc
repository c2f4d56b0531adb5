// The rules of docs/reference/runs.md, "From a finding to the exit code", for random runs.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <csignal>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/categories.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/decide/policy/lists.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

using verdict::Kind;
using verdict::Oracle;
using Origin = KnownFailures::Origin;

constexpr int kRandomScenarios = 4;
// The scenario s0 has an entry of each oracle in turn, s1 is a race, and s2 has a finding.
constexpr char kOnDisk[] = "canary (D-01) log.tmp at 0: expected no payload, seen one";
constexpr char kListedMessage[] = "it is listed";

// All choices are numbers, so that RapidCheck's templates are compiled only once.
size_t Below(size_t count) { return *rc::gen::resize(100, rc::gen::inRange<size_t>(0, count)); }
template <typename T>
T AnyOf(std::initializer_list<T> values) {
  return values.begin()[Below(values.size())];
}
bool AnyTruth() { return Below(2) == 1; }
verdict::Suite AnySuite() { return static_cast<verdict::Suite>(Below(3)); }

verdict::Finding AnyFinding() {
  return {.oracle = AnyOf({Oracle::kDisk, Oracle::kModel, Oracle::kExpectation}),
          .requirement = AnyOf({"D-01", "D-14", "J-acked-stored", "K-retry", "H-key-on-disk"}),
          .message = AnyOf<const char*>({kOnDisk, kListedMessage, "it is new"}),
          .suite = AnySuite()};
}

verdict::Verdict AnyVerdict(int number) {
  verdict::Verdict verdict;
  verdict.scenario = "s" + std::to_string(number);
  verdict.suite = AnySuite();
  verdict.requirements = {AnyOf({"D-13", "H-swap", "K-start-silent"})};
  // Most scenarios pass, so that one failure often decides the run.
  verdict.kind = Below(3) > 0 ? Kind::kPass : static_cast<Kind>(Below(9));
  if (verdict.kind == Kind::kFail || verdict.kind == Kind::kDisputed)
    verdict.primary = AnyFinding();
  if (Below(6) == 0) verdict.findings.push_back(AnyFinding());
  return verdict;
}

Lists ListsFrom(Origin origin, const std::string& failure_of_s0) {
  const std::string text = "# https://example.org/1\ns0 # " + failure_of_s0 +
                           "\ns1 may-pass # it is listed\ns2 H-key-on-disk # *\n";
  KnownFailures list = KnownFailures::Parse("list", text).value();
  list.set_origin(origin);
  return {.known = list, .name = "list"};
}

struct RandomRun {
  Lists lists = {};
  verdict::RunSummary raw = {};  // The lists have not been applied yet.

  RandomRun() {
    if (AnyTruth())
      lists = ListsFrom(static_cast<Origin>(Below(3)), AnyTruth() ? kOnDisk : kListedMessage);
    raw.strict = AnyTruth();
    raw.has_own_format = AnyTruth();
    for (int number = 0; number < kRandomScenarios; ++number)
      raw.verdicts.push_back(AnyVerdict(number));
  }

  verdict::RunSummary Judged() const {
    verdict::RunSummary summary = raw;
    for (verdict::Verdict& verdict : summary.verdicts) verdict = Decide(verdict, lists);
    CompareWithLists(lists, summary);
    return summary;
  }
  int Exit() const { return static_cast<int>(ExitCodeOf(Judged())); }
  bool HasUsersList() const { return lists.known && lists.known->origin() == Origin::kUser; }
  verdict::Verdict& Unlisted() { return raw.verdicts.back(); }

  bool HasFailingCategory() const {
    static const suite::ScorecardRules kRules = [] {
      env::PosixFileSystem files;
      return suite::ScorecardRules::Load(files, ".").value();
    }();
    return std::ranges::contains(ScoreOf(Judged(), kRules).rows, CategoryResult::kFails,
                                 &Category::result);
  }
};

RC_GTEST_PROP(PolicyRules, TheCodeIs1ExactlyIfACategoryFailsOrTheUsersListDoesNotMatch, ()) {
  const RandomRun run;
  const bool is_mismatch = run.HasUsersList() && !run.Judged().departures.empty();
  RC_ASSERT((run.Exit() == 1) == (run.HasFailingCategory() || is_mismatch));
  RC_ASSERT(run.Exit() <= 3);
}

RC_GTEST_PROP(PolicyRules, ANewLossOrExposureCountsEvenIfItIsSeenOnce, ()) {
  RandomRun run;
  const AttemptRules rules{.mode = ModeOf(run.raw), .is_alone = true};
  std::vector<Attempt> attempts;
  for (size_t count = 1 + Below(3); attempts.size() < count;)
    attempts.push_back({AnyVerdict(kRandomScenarios), Retry::kAlone});
  attempts[Below(attempts.size())].verdict.findings.push_back(
      {Oracle::kDisk, {}, AnyOf({"D-10", "H-plaintext-copy", "H-js-converted", "K-acked-stored"})});
  run.Unlisted() = VerdictOfAttempts(attempts, rules);
  RC_ASSERT(run.Exit() == 1);
}

RC_GTEST_PROP(PolicyRules, AReadablePayloadFailsAnyRun, ()) {
  RandomRun run;
  verdict::Verdict& verdict = run.Unlisted();
  const verdict::Finding leak{Oracle::kDisk, {}, AnyOf({"D-10", "J-encrypted"})};
  if (AnyTruth()) {
    verdict.kind = Kind::kFail;
    verdict.primary = leak;
  } else {
    verdict.findings.push_back(leak);
  }
  RC_ASSERT(run.Exit() == 1);
}

RC_GTEST_PROP(PolicyRules, ADifferenceOfAnOpaqueFormatChangesNothing, ()) {
  RandomRun run;
  run.raw.has_own_format = true;
  run.raw.strict = false;
  verdict::Verdict& verdict = run.Unlisted();
  verdict.kind = Kind::kPass;
  const int without = run.Exit();
  verdict.kind = Kind::kFail;
  verdict.primary = {AnyOf({Oracle::kExpectation, Oracle::kReference}), {}, "K-start-silent"};
  verdict.findings.push_back({Oracle::kDisk, {}, "K-index-rebuild"});
  RC_ASSERT(run.Exit() == without);
}

RC_GTEST_PROP(PolicyRules, SeeingLessNeverCreatesAFailure, ()) {
  RandomRun run;
  run.lists = ListsFrom(static_cast<Origin>(Below(3)), kOnDisk);
  run.raw.verdicts.front().kind = Kind::kFail;
  run.raw.verdicts.front().primary = {Oracle::kDisk, {}, "D-01", verdict::Level::kMust, kOnDisk};
  RC_PRE(run.Exit() == 0 || run.Exit() == 2);
  for (verdict::Verdict& verdict : run.raw.verdicts) {
    verdict.has_recording_gaps = true;
    if (verdict.primary.oracle == Oracle::kDisk && AnyTruth()) {
      verdict.kind = Kind::kPass;
      verdict.primary = {};
      verdict.findings.clear();
    }
    if (AnyTruth()) verdict.findings.clear();
  }
  RC_ASSERT(run.Exit() == 0 || run.Exit() == 2);
  RC_ASSERT(run.Judged().notices.empty());  // None says that a defect may have been fixed.
}

RC_GTEST_PROP(PolicyRules, WhatIsNotTheServersDoingIsInconclusive, ()) {
  RandomRun run;
  for (verdict::Verdict& verdict : run.raw.verdicts) {
    verdict.kind = Kind::kUndecided;
    verdict.obstacle = verdict::Obstacle::kSetup;
    verdict.primary = {.message = "the start hook has failed"};
    verdict.findings.clear();
  }
  RC_ASSERT(run.Exit() == 2);
  RC_ASSERT(!run.HasFailingCategory());
  RC_ASSERT(run.Judged().notices.empty());
  run.raw.interrupted = SIGINT;
  RC_ASSERT(run.Exit() == static_cast<int>(ExitCode::kInterrupted));
}

TEST(RuleTableTest, TheManualShowsTheRulesInTheirOrder) {
  env::PosixFileSystem files;
  const std::string page(AsText(env::ReadWhole(files, "docs/reference/runs.md", 1U << 20).value()));
  size_t at = page.find("|---", page.find("| rule |"));
  for (int number = 0; number <= static_cast<int>(verdict::Rule::kNew); ++number) {
    const auto rule = static_cast<verdict::Rule>(number);
    const std::string row =
        std::string("| `") + NameOfRule(rule) + (FailsRun(rule) ? "` | yes |" : "` | no |");
    at = page.find('\n', at) + 1;
    EXPECT_EQ(page.substr(at, row.size()), row);
  }
}

}  // namespace
}  // namespace atrest::policy
