#include "harness/conformance/decide/policy/lists.h"

#include <algorithm>
#include <map>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/failure.h"

namespace atrest::policy {
namespace {

void NoteFixedDefects(const Lists& lists, verdict::RunSummary& summary) {
  std::map<std::string, std::string> fixed = lists.known->Fixed(summary.verdicts);
  if (!lists.of_named.empty()) fixed.merge(lists.of_named.front().Fixed(summary.verdicts));
  std::map<std::string, std::vector<std::string>> by_defect;
  for (const auto& [scenario, defect] : fixed) by_defect[defect].push_back(scenario);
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

const DefectRecord& RecordOfBuild(const Lists& lists) {
  return IsLeftToRegister(lists) ? lists.unmeasured->record : lists.record;
}

void CompareWithLists(const Lists& lists, verdict::RunSummary& summary) {
  summary.listed = lists.listed;
  if (!lists.notice.empty()) summary.notices.push_back(NoticeOfList(lists, summary));
  if (!lists.known) return;
  const KnownFailures& known = *lists.known;
  summary.known_failures = lists.name;
  // A baseline shows what was fixed, and a list only suggests it.
  const bool has_baseline = summary.configuration.contains("baseline");
  if (!has_baseline) NoteFixedDefects(lists, summary);
  // Only what is worse than the baseline fails, so an entry that no longer shows does not.
  const bool is_users = known.origin() == KnownFailures::Origin::kUser && !has_baseline;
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

}  // namespace atrest::policy
