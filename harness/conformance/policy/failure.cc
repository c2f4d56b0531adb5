#include "harness/conformance/policy/failure.h"

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::policy {
namespace {

using verdict::Kind;

// Whoever lists a failure also accepts its consequences. A readable payload is a consequence only
// of a failure of the same requirement.
bool AdditionalNeedsStrict(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  const verdict::Verdict& verdict = failure.verdict();
  const bool is_accepted = (!verdict.primary.known.empty() || verdict.kind == Kind::kDisputed) &&
                           verdict.primary.requirement == finding.requirement;
  return finding.needs_strict && (is_accepted || !verdict::IsReadablePayload(finding));
}

}  // namespace

Mode ModeOf(const verdict::RunSummary& summary) {
  return {.is_strict = summary.strict,
          .is_ci = summary.is_ci,
          .has_list = !summary.known_failures.empty(),
          .has_own_format = summary.has_own_format};
}

verdict::Suite Failure::suite() const {
  if (verdict::IsReadablePayload(*finding_)) return verdict::Suite::kConformance;
  return is_primary() ? verdict_->suite : finding_->suite;
}

const std::string& Failure::replay() const {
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
  std::erase_if(failures, [](const Failure& failure) { return !failure.is_new(); });
  return failures;
}

// The requirement decides, because a compatibility scenario can also find plaintext on disk.
bool IsDifference(const Failure& failure, const Mode& mode) {
  return mode.has_own_format && failure.kind() == Kind::kFail &&
         verdict::SuiteOf(failure.finding().requirement) == verdict::Suite::kCompatibility;
}

bool FailsRun(const Failure& failure, const Mode& mode) {
  if (!failure.is_new()) return false;
  if (mode.is_ci) return !IsDifference(failure, mode);
  if (mode.is_strict || !failure.is_violation()) return true;
  if (!failure.is_primary()) return !AdditionalNeedsStrict(failure);
  if (mode.has_list) return true;
  return failure.kind() == Kind::kCrashed ? failure.suite() != verdict::Suite::kHardening
                                          : failure.suite() == verdict::Suite::kConformance;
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
