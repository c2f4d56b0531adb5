#include "harness/conformance/policy/lists.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/text.h"
#include "harness/conformance/policy/failure.h"
#include "harness/conformance/suite/choose.h"

namespace atrest::policy {
namespace {

void NoteFixedDefects(const KnownFailures& known, verdict::RunSummary& summary) {
  std::map<std::string, std::vector<std::string>> by_defect;
  for (const auto& [scenario, defect] : known.Fixed(summary.verdicts))
    by_defect[defect].push_back(scenario);
  for (const auto& [defect, scenarios] : by_defect) {
    summary.notices.push_back((defect.empty() ? "A listed failure" : "The known defect " + defect) +
                              " no longer shows in " + Join(scenarios) +
                              ", so this build may have fixed it.");
  }
}

// A build may have fixed a defect of the list that comes with atrest.
bool IsCompared(const verdict::Verdict& verdict, bool is_users_list, const Mode& mode) {
  const Failure primary(verdict);
  if (!verdict::IsFailure(verdict)) return is_users_list;
  return primary.is_violation() && !IsDifference(primary, mode);
}

// A list may name such a scenario as failed, or not at all.
bool OnlyDiffers(const verdict::Verdict& verdict, const Mode& mode) {
  const auto is_tolerated = [&](const Failure& failure) { return IsTolerated(failure, mode); };
  return is_tolerated(Failure(verdict)) ||
         (!verdict::IsFailure(verdict) && std::ranges::any_of(FailuresOf(verdict), is_tolerated));
}

// A baseline has tried every failure that the register accepts, so nothing remains in doubt.
std::string NoticeOfList(const Lists& lists, const verdict::RunSummary& summary) {
  if (!IsLeftToRegister(lists)) return lists.notice;
  const std::string text = lists.notice +
                           " A known defect is accepted within its bounds, and only if its "
                           "recorded range of releases can include this version";
  if (summary.configuration.contains("baseline")) return text + " and the baseline has it too.";
  return text +
         ". This run cannot tell whether such a defect has returned after a fix. A run can tell "
         "that with `--baseline` and your last good build, or with a list of your own.";
}

}  // namespace

bool IsLeftToRegister(const Lists& lists) {
  return lists.unmeasured && lists.known && lists.known->origin() != KnownFailures::Origin::kUser;
}

bool IsLeftToRegister(const Failure& failure, const Lists& lists) {
  return IsLeftToRegister(lists) ||
         (lists.unmeasured && lists.supplement && lists.supplement->IsNewer(failure));
}

void CompareWithLists(const Lists& lists, verdict::RunSummary& summary) {
  summary.listed = lists.listed;
  if (!lists.notice.empty()) summary.notices.push_back(NoticeOfList(lists, summary));
  if (!lists.known) return;
  const KnownFailures& known = *lists.known;
  const auto is_newer = [&](const verdict::Verdict& verdict) {
    return lists.supplement && !suite::IsWorkload(verdict.scenario) &&
           lists.supplement->Concerns(verdict);
  };
  if (!lists.supplement_notice.empty() && std::ranges::any_of(summary.verdicts, is_newer))
    summary.notices.push_back(lists.supplement_notice);
  summary.known_failures = lists.name;
  // A baseline shows what was fixed, and a list only suggests it.
  if (!summary.configuration.contains("baseline")) NoteFixedDefects(known, summary);
  const bool is_users = known.origin() == KnownFailures::Origin::kUser;
  summary.departures.clear();
  if (lists.scenario_ids && is_users)
    summary.departures = known.UnknownScenarios(*lists.scenario_ids);
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!IsCompared(verdict, is_users, ModeOf(summary))) continue;
    if (OnlyDiffers(verdict, ModeOf(summary))) continue;
    if (const auto departure = known.DepartureOf(verdict)) summary.departures.push_back(*departure);
  }
  std::ranges::sort(summary.departures, {}, &verdict::Departure::text);
}

void NoteNewerChecks(const Lists& lists, verdict::RunSummary& summary) {
  if (!lists.supplement) return;
  const ListSupplement& supplement = *lists.supplement;
  const auto is_newer = [&](const Failure& failure) {
    return failure.is_violation() && supplement.IsNewer(failure);
  };
  std::set<std::string> scenarios;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    std::vector<Failure> failures = NewFailuresOf(verdict);
    std::erase_if(failures, [&](const Failure& one) { return !FailsRun(one, ModeOf(summary)); });
    if (!failures.empty() && std::ranges::all_of(failures, is_newer))
      scenarios.insert(verdict.scenario);
  }
  if (scenarios.empty()) return;
  const std::string others =
      scenarios.size() > 1 ? " and " + std::to_string(scenarios.size() - 1) + " more" : "";
  summary.notices.push_back("A check that is new since suite version " + supplement.version() +
                            ", for which " + summary.known_failures +
                            " was written, has failed in " + *scenarios.begin() + others +
                            ". To accept that, add `--update`. To keep the "
                            "earlier checks, add `--suite-version " +
                            supplement.version() + "`.");
}

}  // namespace atrest::policy
