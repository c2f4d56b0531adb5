// No decision may depend on the wording of a finding. harness/tests/conformance/noise_test.py
// shows the same for the findings of nats-server.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/list_choice.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::shrink {
namespace {

using scenario::Scenario;
using verdict::Verdict;

constexpr const char* kTargets[] = {"inproc", "canary:plain", "canary:lazy-key"};

class NoiseTest : public testing::Test {
 protected:
  // Every text differs from every other, so that not even two equal ones can be compared.
  void Scramble(verdict::Finding& finding) {
    for (std::string* text : {&finding.message, &finding.expected, &finding.seen}) {
      ++noise_;
      *text = std::string(noise_ % 97, 'q') + std::to_string(noise_);
    }
  }
  Verdict Scrambled(Verdict verdict) {
    Scramble(verdict.primary);
    for (verdict::Finding& finding : verdict.findings) Scramble(finding);
    for (verdict::Finding& finding : verdict.survey) Scramble(finding);
    return verdict;
  }

  Bench On(const std::string& target) {
    return {suite_,
            files_,
            [target](const auto& options) { return driver::MakeDriver(target, options); },
            {}};
  }
  Verdict Observed(const std::string& target, const Scenario& scenario) {
    runner::ExecuteOptions options;
    options.surveys = true;
    const auto driver = driver::MakeDriver(target, {}).value();
    return runner::ExecuteWith(scenario, *driver, suite_, files_, options).verdict;
  }
  std::vector<Scenario> Scenarios() {
    return suite_.Load({"crypto/tampering", "crypto/ideal", "crypto/disputed", "crypto/round_trip"})
        .value();
  }
  policy::Lists ListsOfReference() {
    const auto rules = suite::ScorecardRules::Load(files_, ".").value();
    const auto info = driver::MakeDriver("inproc", {}).value()->Info();
    policy::Lists lists = policy::ChooseLists({"inproc", [info] { return info; },
                                               [](const std::string&) { return false; }},
                                              rules, suite_, files_)
                              .value();
    lists.disputes = policy::Disputes::Load(files_, ".").value();
    return lists;
  }

  static std::string DecisionsOn(const Verdict& verdict) {
    std::string text = verdict::ShownKind(verdict) + (' ' + verdict.dispute);
    for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
      const verdict::Finding& finding = failure.finding();
      text += std::string("\n") + policy::NameOfRule(policy::RuleOf(failure, {})) + ' ' +
              finding.defect + ' ' + finding.beyond_defect + ' ' + finding.known;
    }
    return text;
  }
  static std::string Comparison(const Verdict& own, const Verdict& baseline) {
    const policy::FailureComparison comparison(own, baseline);
    std::string covered;
    for (const policy::Failure& failure : policy::FailuresOf(own))
      covered += comparison.Covers(failure) ? 'y' : 'n';
    return covered;
  }
  static std::vector<std::vector<size_t>> Groups(const verdict::RunSummary& summary) {
    std::vector<std::vector<size_t>> groups;
    for (const policy::Cause& cause : policy::CausesOf(summary)) groups.push_back(cause.members);
    return groups;
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
  size_t noise_ = 0;
};

TEST_F(NoiseTest, NoVerdictDefectComparisonOrGroupChanges) {
  const policy::Lists lists = ListsOfReference();
  verdict::RunSummary worded;
  verdict::RunSummary noisy;
  std::set<std::string> defects;
  std::string comparisons;
  for (const Scenario& scenario : Scenarios()) {
    const Verdict baseline = Observed("inproc", scenario);
    for (const char* target : kTargets) {
      const Verdict own = Observed(target, scenario);
      const Verdict& decided = worded.verdicts.emplace_back(policy::Decide(own, lists));
      noisy.verdicts.push_back(policy::Decide(Scrambled(own), lists));
      EXPECT_EQ(DecisionsOn(noisy.verdicts.back()), DecisionsOn(decided)) << scenario.id;
      EXPECT_EQ(Comparison(Scrambled(own), Scrambled(baseline)), Comparison(own, baseline))
          << scenario.id;
      defects.insert(decided.primary.defect + decided.dispute);
      comparisons += Comparison(own, baseline);
    }
  }
  EXPECT_EQ(Groups(noisy), Groups(worded));
  // The sample must have something to decide.
  EXPECT_GT(Groups(worded).size(), 2U);
  EXPECT_GT(defects.size(), 8U);
  EXPECT_EQ(std::set(comparisons.begin(), comparisons.end()).size(), 2U);
}

TEST_F(NoiseTest, NoShrunkCaseChanges) {
  const auto shrunk = [](const Bench& bench, const Scenario& scenario) {
    const Fingerprint failure = FailureOf(bench, scenario).value().value();
    const Minimum minimum = Minimise(scenario, failure, RunFor(bench, failure, scenario), {}, {});
    EXPECT_LT(minimum.scenario.steps.size(), scenario.steps.size());
    return scenario::PrintScenario(minimum.scenario);
  };
  const Scenario scenario = suite_.Load({"crypto/round_trip/aes_restart"}).value().at(0);
  Bench noisy = On("canary:plain");
  noisy.sift = [&](const Scenario& /*candidate*/, runner::Executed& executed) {
    executed.verdict = Scrambled(executed.verdict);
    for (runner::Found& found : executed.findings) Scramble(found.finding);
  };
  EXPECT_EQ(shrunk(noisy, scenario), shrunk(On("canary:plain"), scenario));
  EXPECT_GT(noise_, 0U);
}

}  // namespace
}  // namespace atrest::shrink
