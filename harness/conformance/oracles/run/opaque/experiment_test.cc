// How the result of experiments changes a verdict, also after it was saved.
#include "harness/conformance/oracles/run/opaque/experiment.h"

#include <gtest/gtest.h>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/tasks/run/verdict_json.h"

namespace atrest::runner {
namespace {

class ExperimentResultTest : public testing::Test {
 protected:
  static verdict::Finding Against(const char* requirement) {
    return verdict::Contrast(verdict::Oracle::kExperiment, requirement, "log", "none", "one");
  }
  static verdict::Verdict PassWith(const ExperimentResult& result) {
    verdict::Verdict verdict;
    verdict.requirements = {"H-nonce-reuse"};
    ApplyExperiments(result, verdict);
    return Unpacked(Packed(verdict)).value();
  }
};

TEST_F(ExperimentResultTest, OnlyAFindingThatTheScenarioCitesFailsIt) {
  const verdict::Verdict verdict = PassWith(
      {.findings = {Against("H-key-on-disk"), Against("H-nonce-reuse")}, .is_inconclusive = true});
  EXPECT_EQ(verdict.kind, verdict::Kind::kFail);
  EXPECT_EQ(verdict.primary.requirement, "H-nonce-reuse");
  EXPECT_EQ(verdict.primary.seen, "one");
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings.front().suite, verdict::Suite::kHardening);
  EXPECT_EQ(HarmOf(verdict.findings.front()), verdict::Harm::kExposure);
}

TEST_F(ExperimentResultTest, WithoutEvidenceAScenarioDoesNotPass) {
  EXPECT_EQ(PassWith({}).kind, verdict::Kind::kPass);
  const verdict::Verdict verdict = PassWith({.unchecked = {"No files."}, .is_inconclusive = true});
  EXPECT_EQ(verdict.kind, verdict::Kind::kSkipped);
  EXPECT_EQ(verdict.unchecked, std::vector<std::string>{"No files."});
}

TEST_F(ExperimentResultTest, OnlyWhatTheTargetCannotDoIsSkipped) {
  const auto after = [](const verdict::Outcome& outcome) {
    ExperimentResult result;
    NoteNoEvidence("H-refusal", CheckAnswered(scenario::Start{}, outcome), result);
    return result;
  };
  EXPECT_EQ(PassWith(after(verdict::Unimplemented{"no cipher"})).kind, verdict::Kind::kSkipped);
  EXPECT_EQ(PassWith(after(verdict::Violated{"no JSON"})).kind, verdict::Kind::kUndecided);
  EXPECT_EQ(PassWith(after(verdict::TimedOut{"no answer"})).kind, verdict::Kind::kUndecided);

  verdict::Verdict failed;
  failed.kind = verdict::Kind::kFail;
  ApplyExperiments(after(verdict::TimedOut{"no answer"}), failed);
  failed = policy::Decide(failed, {});
  EXPECT_EQ(failed.kind, verdict::Kind::kFail);
  failed.primary.known = "A list accepts it.";
  failed = policy::Decide(failed, {});
  EXPECT_EQ(failed.kind, verdict::Kind::kUndecided);
}

}  // namespace
}  // namespace atrest::runner
