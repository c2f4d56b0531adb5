#include "harness/conformance/report/outcome.h"

#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::report {

Outcome OutcomeOf(verdict::Rule rule) {
  using enum verdict::Rule;
  switch (rule) {
    case kDisputed:
      return {"accepted", "NATS Streaming does the same"};
    case kListed:
    case kKnownDefect:
      return {"accepted", "known defect"};
    case kBaseline:
      return {"accepted", "also in the baseline"};
    case kIntended:
      return {"accepted", "an intended regression"};
    case kFlaky:
      return {"accepted", "harmless, and did not happen again"};
    case kImprovement:
      return {"accepted", "an improvement"};
    case kOtherRelease:
      return {"accepted", "another release or block size"};
    case kOwnFormat:
    case kHarmless:
      return {"accepted", "a harmless difference"};
    case kUnanswered:
      return {"inconclusive"};
    case kRegression:
      return {"failed", "regression"};
    case kNew:
      break;
  }
  return {"failed"};
}

Outcome OutcomeOf(const policy::Failure& failure, const policy::Mode& mode) {
  using verdict::Kind;
  if (failure.kind() == Kind::kSkipped) return {"skipped"};
  if (failure.is_primary() && verdict::IsPass(failure.verdict())) {
    if (failure.is_new()) return {"passed"};
    if (!verdict::PassedWithDefect(failure.verdict())) return {"accepted", "known race"};
  }
  Outcome outcome = OutcomeOf(policy::RuleOf(failure, mode));
  if (!outcome.reason.empty()) return outcome;
  if (failure.kind() == Kind::kCrashed) outcome.reason = "the server crashed";
  if (failure.kind() == Kind::kTimeout) outcome.reason = "timeout";
  if (failure.kind() == Kind::kHarnessError) outcome.reason = "an error in atrest or an adapter";
  return outcome;
}

Outcome OutcomeOf(const verdict::Verdict& verdict, const policy::Mode& mode) {
  const policy::Failure primary(verdict);
  if (primary.is_violation() && FailsRun(primary, mode)) return OutcomeOf(primary, mode);
  for (const verdict::Finding& finding : verdict.findings) {
    const policy::Failure additional(verdict, finding);
    if (FailsRun(additional, mode)) return OutcomeOf(additional, mode);
  }
  return OutcomeOf(primary, mode);
}

}  // namespace atrest::report
