#include "harness/conformance/decide/policy/failure.h"

#include <algorithm>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/failed_case.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::policy {

using verdict::Kind;

Mode ModeOf(const verdict::RunSummary& summary) {
  return {.is_strict = summary.strict, .has_own_format = summary.has_own_format};
}

verdict::Suite Failure::suite() const {
  if (verdict::IsReadablePayload(*finding_) || finding_->check == verdict::Check::kKeptState)
    return verdict::Suite::kConformance;
  return is_primary() ? verdict_->suite : finding_->suite;
}

const std::string& Failure::replay() const {
  if (!finding_->replay.empty()) return finding_->replay;
  if (finding_->failed_case) return finding_->failed_case->replay;
  return finding_->crash && !finding_->crash->replay.empty() ? finding_->crash->replay
                                                             : verdict_->replay;
}

std::vector<Failure> FailuresOf(const verdict::Verdict& verdict) {
  std::vector<Failure> failures;
  if (verdict::IsFailure(verdict) || verdict.kind == Kind::kHarnessError ||
      !verdict.primary.known.empty())
    failures.emplace_back(verdict);
  for (const verdict::Finding& finding : verdict.findings) failures.emplace_back(verdict, finding);
  return failures;
}

std::vector<Failure> NewFailuresOf(const verdict::Verdict& verdict) {
  std::vector<Failure> failures = FailuresOf(verdict);
  std::erase_if(failures,
                [](const Failure& failure) { return !failure.is_new() || failure.is_flaky(); });
  return failures;
}

bool IsTolerated(const Failure& failure, const Mode& mode) {
  if (mode.is_strict || !failure.is_new()) return false;
  return failure.finding().is_layout || (failure.finding().is_harmless && !failure.verdict().self &&
                                         !mode.has_own_format && failure.kind() == Kind::kFail);
}

// The requirement decides, because a compatibility scenario can also find plaintext on disk.
bool IsDifference(const Failure& failure, const Mode& mode) {
  if (IsTolerated(failure, mode)) return true;
  return !mode.is_strict && mode.has_own_format && failure.kind() == Kind::kFail &&
         verdict::SuiteOf(failure.finding().requirement) == verdict::Suite::kCompatibility;
}

bool IsIncidental(const verdict::Finding& additional) {
  return additional.beyond_defect.empty() && additional.suite != verdict::Suite::kConformance;
}

bool IsDefectOfControl(const verdict::Finding& finding) {
  return finding.failed_case && finding.failed_case->is_of_control && !finding.known.empty() &&
         finding.accepted_by == verdict::Rule::kKnownDefect;
}

std::string AcceptedDefectOf(const verdict::Finding& finding) {
  return finding.accepted_by == verdict::Rule::kKnownDefect ? finding.defect
                                                            : finding.listing.defect;
}

bool FailsRun(const Failure& failure, const Mode& mode) { return FailsRun(RuleOf(failure, mode)); }

bool CountsAsFailed(const verdict::Verdict& verdict, const Mode& mode) {
  const Failure primary(verdict);
  const auto fails_run = [&](const verdict::Finding& it) { return FailsRun({verdict, it}, mode); };
  return (primary.is_violation() && primary.is_new() && !IsDifference(primary, mode)) ||
         std::ranges::any_of(verdict.findings, fails_run);
}

std::vector<const verdict::Verdict*> Applicable(const verdict::RunSummary& summary) {
  std::vector<const verdict::Verdict*> all;
  std::vector<const verdict::Verdict*> applicable;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    all.push_back(&verdict);
    if (!verdict.is_for_other_server || verdict.kind != Kind::kSkipped)
      applicable.push_back(&verdict);
  }
  return applicable.empty() ? all : applicable;
}

}  // namespace atrest::policy
