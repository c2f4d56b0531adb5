#include "harness/conformance/decide/policy/sought_finding.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/intended.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Kind;
using verdict::Verdict;

Verdict VerdictWithOnly(const Finding& finding) {
  Verdict verdict;
  verdict.findings = {finding};
  return verdict;
}

// The reported ones come first.
std::vector<Finding> AllHarmOf(const Verdict& verdict) {
  std::vector<Finding> all;
  for (const Failure& failure : FailuresOf(verdict)) {
    if (failure.is_violation()) all.push_back(failure.finding());
  }
  all.append_range(verdict.survey);
  return all;
}

bool HasFinding(const Verdict& verdict, const Finding& finding, bool is_exact) {
  const Verdict only = VerdictWithOnly(finding);
  if (FailureComparison(only, verdict).Recurs({only, only.findings.front()})) return true;
  const Verdict sooner = UpToNextChange(verdict, finding.step);
  return !is_exact && FailureComparison(only, sooner).RecursInSize(only.findings.front());
}

bool HasHadChance(const Verdict& verdict, const SoughtFinding& sought) {
  Finding reached = sought.finding;
  reached.step = sought.last_step;
  const bool has_ended_later =
      verdict.kind == Kind::kCrashed && verdict.primary.step > reached.step;
  const Verdict only = VerdictWithOnly(sought.finding);
  return (HasReached(verdict, reached) || has_ended_later) && !verdict.unobserved &&
         !FailureComparison(only, verdict).IsAboutEarlierLoss(sought.finding);
}

}  // namespace

std::optional<SoughtFinding> DistinguishingFinding(const Finding& regression, const Verdict& own,
                                                   const Verdict& baseline) {
  std::vector<Finding> candidates = AllHarmOf(own);
  // A regression that the baseline has too stands for further harm, which may be of any kind.
  std::erase_if(candidates, [&](const Finding& finding) {
    const bool is_further = !regression.beyond_baseline.empty() && CountsOnce(finding);
    return WordOfHarm(finding) != WordOfHarm(regression) && !is_further;
  });
  std::ranges::stable_sort(candidates, {}, [&](const Finding& finding) {
    const bool has_group =
        finding.crash && regression.crash && finding.crash->group == regression.crash->group;
    return std::tuple(!has_group, !IsSameKind(finding, regression),
                      KindOf(finding) != KindOf(regression));
  });
  for (const Finding& finding : candidates) {
    if (HasFinding(baseline, finding, /*is_exact=*/true)) continue;
    // The steps of a survey are numbered from where the scenario has ended.
    const size_t end = own.kind == Kind::kFail ? own.primary.step : finding.step;
    const verdict::Recurrence& counts = regression.recurrence;
    const bool is_steady = !finding.crash && counts.seen > 1 && counts.seen == counts.attempts;
    SoughtFinding sought{finding, is_steady || HasFinding(baseline, finding, /*is_exact=*/false),
                         std::min(finding.step, end)};
    if (HasHadChance(baseline, sought)) return sought;
  }
  return std::nullopt;
}

void NarrowToFinding(const SoughtFinding& sought, Verdict& verdict) {
  const std::vector<Finding> all = AllHarmOf(verdict);
  if (HasFinding(verdict, sought.finding, sought.is_exact)) {
    const auto shown = std::ranges::find_if(all, [&](const Finding& finding) {
      return HasFinding(VerdictWithOnly(finding), sought.finding, sought.is_exact);
    });
    const bool is_crash = verdict.kind == Kind::kCrashed && shown == all.begin();
    verdict.kind = is_crash ? Kind::kCrashed : Kind::kFail;
    verdict.primary = shown == all.end() ? sought.finding : *shown;
    verdict.primary.is_harmless = verdict.primary.is_layout = verdict.primary.is_disputed = false;
  } else if (HasHadChance(verdict, sought)) {
    verdict.kind = Kind::kPass;
    verdict.primary = {};
  } else if (verdict.kind == Kind::kFail || verdict.kind == Kind::kCrashed ||
             verdict.kind == Kind::kPass) {
    verdict.kind = Kind::kUndecided;
    verdict.primary = {.message = "another failure comes first: " +
                                  (all.empty() ? "not all was observed" : Summary(all.front()))};
  }
  verdict.findings.clear();
  verdict.survey.clear();
}

}  // namespace atrest::policy
