#include "harness/conformance/tasks/replay/file_question.h"

#include <algorithm>
#include <string_view>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/cases/crash/workloads.h"

namespace atrest::answer {

bool IsCrashWorkload(const scenario::Scenario& scenario) {
  constexpr std::string_view kOfCrashes[] = {crash::kAckedSurvives,   crash::kSafeSurvives,
                                             crash::kLikeUnencrypted, crash::kNoPlaintext,
                                             crash::kRightPayload,    crash::kRecovers};
  return std::ranges::find_first_of(scenario.requirements, kOfCrashes) !=
             scenario.requirements.end() ||
         std::ranges::contains(scenario.steps, crash::kCrashFrom, &scenario::Step::label);
}

void LeaveInconclusive(const std::string& why, verdict::Verdict& verdict) {
  verdict.kind = verdict::Kind::kUndecided;
  verdict.primary = {.message = why};
  verdict.findings.clear();
  verdict.records.clear();
}

}  // namespace atrest::answer
