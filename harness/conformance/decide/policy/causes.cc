#include "harness/conformance/decide/policy/causes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::policy {
namespace {

using verdict::Kind;

int RankOf(const Failure& failure) {
  if (!failure.is_violation()) return failure.kind() == Kind::kHarnessError ? 1 : 2;
  if (failure.finding().is_harmless && !failure.verdict().self) return 5;
  if (failure.finding().is_layout) return 5;
  if (failure.suite() == verdict::Suite::kConformance) return 0;
  return failure.suite() == verdict::Suite::kCompatibility ? 3 : 4;
}

// A crash is shown under the weakest model, and then in the shortest workload.
bool IsSimplerCrash(const verdict::Finding& a, const verdict::Finding& b) {
  return a.crash && b.crash &&
         std::pair(a.crash->model, a.crash->workload.size()) <
             std::pair(b.crash->model, b.crash->workload.size());
}

// Many checks see one exposure or loss, each in its own words and in scenarios of every suite.
std::string SharedKeyOf(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  if (!failure.is_violation() || finding.crash || !finding.cause.empty())
    return CauseKeyOf(failure);
  if (finding.is_layout) return "layout " + finding.requirement;
  if (finding.is_harmless) {
    if (failure.verdict().self) return CauseKeyOf(failure);
    return finding.oracle == verdict::Oracle::kDisk ? "layout " + finding.requirement
                                                    : "difference " + KindOf(finding);
  }
  if (verdict::IsReadablePayload(finding) || finding.symptom == verdict::kPlaintextSymptom)
    return "plaintext";
  if (finding.symptom == verdict::kNonceReuseSymptom || finding.requirement == "H-nonce-reuse" ||
      finding.requirement == "H-equal-ciphertexts" || finding.requirement == "H-keystream")
    return "nonces";
  if (verdict::HarmOf(finding) == verdict::Harm::kExposure) return finding.requirement;
  if (finding.check == verdict::Check::kKeptState) return finding.requirement + finding.symptom;
  return CauseKeyOf(failure);
}

// The gravest explains the cause best, and among those, one that names a file.
bool IsBetterExample(const Failure& one, const Failure& other) {
  if (one.finding().crash) return IsSimplerCrash(one.finding(), other.finding());
  return std::pair(RankOf(one), one.finding().file.empty()) <
         std::pair(RankOf(other), other.finding().file.empty());
}

}  // namespace

std::string CauseKeyOf(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  const std::string kind = verdict::ShownKind(failure.kind(), failure.suite()) + std::string("\n");
  // Each scenario cites it for another requirement, and sees it in other streams.
  if (finding.is_without_change && finding.cause.empty())
    return "control\n" + (finding.oracle == verdict::Oracle::kDisk ? finding.requirement : "") +
           finding.symptom;
  if (finding.crash) return kind + "crash\n" + finding.crash->cause;
  if (!finding.cause.empty()) return kind + finding.cause;
  return kind + verdict::NameOf(finding.oracle) + '\n' + finding.requirement + '\n' +
         KindOf(finding);
}

std::vector<Cause> CausesOf(const verdict::RunSummary& summary) {
  const Mode mode = ModeOf(summary);
  std::vector<Cause> causes;
  std::map<std::string, size_t> by_key;
  for (size_t index = 0; index < summary.verdicts.size(); ++index) {
    for (const Failure& failure : NewFailuresOf(summary.verdicts[index])) {
      // An inherited defect must not lend its name to a failure that only looks the same.
      const verdict::Finding& finding = failure.finding();
      // A defect that the baseline lacks is one cause, in whichever form it shows.
      const bool has_returned = !finding.defect.empty() && !finding.beyond_baseline.empty();
      const auto [found, is_first] = by_key.emplace(
          finding.defect + '\n' + (has_returned ? "" : SharedKeyOf(failure)), causes.size());
      if (is_first) causes.push_back({failure});
      Cause& cause = causes[found->second];
      if (std::ranges::count(cause.members, index) == 0) cause.members.push_back(index);
      if (IsBetterExample(failure, cause.example)) {
        cause.example = failure;
        std::iter_swap(cause.members.begin(), std::ranges::find(cause.members, index));
      }
      cause.has_findings = cause.has_findings || !failure.is_primary();
      cause.fails_run = cause.fails_run || FailsRun(failure, mode);
    }
  }
  std::ranges::stable_sort(causes, [](const Cause& a, const Cause& b) {
    if (RankOf(a.example) != RankOf(b.example)) return RankOf(a.example) < RankOf(b.example);
    return a.members.size() > b.members.size();
  });
  return causes;
}

bool NeedsExplanation(const verdict::Verdict& verdict) {
  return std::ranges::any_of(NewFailuresOf(verdict), &Failure::is_primary);
}

}  // namespace atrest::policy
