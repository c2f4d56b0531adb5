#include "harness/conformance/policy/lists.h"

#include <algorithm>
#include <map>

#include "harness/base/text.h"
#include "harness/conformance/policy/failure.h"
#include "harness/conformance/suite/choose.h"

namespace atrest::policy {
namespace {

void NoteFixedDefects(const KnownFailures& known, const DefectRecord& record,
                      verdict::RunSummary& summary) {
  std::map<std::string, std::vector<std::string>> by_defect;
  for (const auto& [scenario, reason] : known.Fixed(summary.verdicts))
    by_defect[record.IdOf(reason)].push_back(scenario);
  for (const auto& [defect, scenarios] : by_defect) {
    summary.notices.push_back((defect.empty() ? "A listed failure" : "The known defect " + defect) +
                              " no longer shows in " + Join(scenarios) +
                              ", so this build may have fixed it.");
  }
}

bool IsComparedInCi(const verdict::Verdict& verdict, bool is_users_list, const Mode& mode) {
  const Failure primary(verdict);
  if (!verdict::IsFailure(verdict)) return is_users_list;
  return primary.is_violation() && !IsDifference(primary, mode);
}

}  // namespace

void CompareWithLists(const Lists& lists, verdict::RunSummary& summary) {
  if (!lists.notice.empty()) summary.notices.push_back(lists.notice);
  if (!lists.known) return;
  const KnownFailures& known = *lists.known;
  const auto is_newer = [&](const verdict::Verdict& verdict) {
    return lists.supplement && !suite::IsWorkload(verdict.scenario) &&
           lists.supplement->Concerns(verdict);
  };
  if (std::ranges::any_of(summary.verdicts, is_newer))
    summary.notices.push_back(lists.supplement_notice);
  summary.known_failures = lists.name;
  if (summary.is_ci) NoteFixedDefects(known, lists.record, summary);
  const bool is_users = known.origin() == KnownFailures::Origin::kUser;
  summary.departures.clear();
  if (lists.scenario_ids && (is_users || !summary.is_ci))
    summary.departures = known.UnknownScenarios(*lists.scenario_ids);
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (summary.is_ci && !IsComparedInCi(verdict, is_users, ModeOf(summary))) continue;
    if (const auto departure = known.DepartureOf(verdict)) summary.departures.push_back(*departure);
  }
  std::ranges::sort(summary.departures, {}, &verdict::Departure::text);
}

}  // namespace atrest::policy
