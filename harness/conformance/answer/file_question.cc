#include "harness/conformance/answer/file_question.h"

#include <algorithm>
#include <string_view>

#include "harness/conformance/crash/requirements.h"
#include "harness/conformance/crash/workloads.h"
#include "harness/conformance/policy/failure.h"
#include "harness/conformance/runner/refusal/refusal_trial.h"

namespace atrest::answer {

bool IsCrashWorkload(const scenario::Scenario& scenario) {
  constexpr std::string_view kOfCrashes[] = {crash::kAckedSurvives,   crash::kSafeSurvives,
                                             crash::kLikeUnencrypted, crash::kNoPlaintext,
                                             crash::kRightPayload,    crash::kRecovers};
  return std::ranges::find_first_of(scenario.requirements, kOfCrashes) !=
             scenario.requirements.end() ||
         std::ranges::count(scenario.steps, crash::kCrashFrom, &scenario::Step::label) > 0;
}

void KeepToQuestion(const scenario::Scenario& scenario, bool is_strict, verdict::Verdict& verdict) {
  // A busy machine can cause a timeout, so only a hang that is on record counts.
  if (verdict.kind == verdict::Kind::kTimeout && !verdict.primary.defect.empty())
    verdict.kind = verdict::Kind::kFail;
  if (verdict.kind == verdict::Kind::kDisputed) {
    verdict.kind = verdict::Kind::kUndecided;
    verdict.primary = {.message = "the right behaviour is disputed: " + verdict.primary.message};
  }
  for (verdict::Finding& finding : verdict.findings) {
    // The rule about refusals adds steps of its own, so even a strict run does not ask about it.
    const bool counts_if_strict = is_strict && finding.requirement != runner::kRefusalRequirement;
    if (std::ranges::count(scenario.requirements, finding.requirement) > 0) {
      finding.known.clear();
    } else if (finding.known.empty() &&
               !policy::FailsRun({verdict, finding}, {.is_strict = counts_if_strict})) {
      finding.known = "The scenario does not ask about " + finding.requirement;
    }
  }
}

void LeaveUndecided(const std::string& why, verdict::Verdict& verdict) {
  verdict.kind = verdict::Kind::kUndecided;
  verdict.primary = {.message = why};
  verdict.findings.clear();
  verdict.records.clear();
}

}  // namespace atrest::answer
