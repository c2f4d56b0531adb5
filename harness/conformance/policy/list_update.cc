#include "harness/conformance/policy/list_update.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/conformance/policy/decision.h"
#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/glob.h"
#include "reference/base/assign.h"

namespace atrest::policy {
namespace {

using verdict::Verdict;

std::vector<Verdict> AnswersUnder(const Lists& lists, const verdict::RunSummary& summary) {
  std::vector<Verdict> answers;
  for (const Verdict& verdict : summary.verdicts) {
    Verdict decided = Relisted(verdict, lists);
    if (KnownFailures::IsAnswer(decided)) answers.push_back(std::move(decided));
  }
  return answers;
}

std::map<std::string, std::string> RecordedReasons(const ListUpdate& update) {
  std::map<std::string, std::string> reasons;
  if (!update.is_of_user) return reasons;
  for (const suite::Defect& defect : update.rules.defects) {
    std::string summary = defect.summary;
    if (summary.ends_with('.')) summary.pop_back();
    reasons[defect.id] = summary + ": docs/" + suite::ScorecardRules::kPage + '#' + defect.id;
  }
  return reasons;
}

// One run cannot show all that depends on timing. So the list takes the uncertain entries of the
// supplied lists along with the first entries of their kind: the races of the nearest release, and
// those of every defect that the run has shown.
// The first entry for a workload also ends the use of the supplied crash list. The workloads that
// have not run take their entries from it, so that nothing changes for them.
void TakeSuppliedEntries(const Lists& lists, const std::set<std::string>& rejected,
                         const std::vector<Verdict>& answers, KnownFailures& list) {
  const KnownFailures& before = *lists.known;
  std::set<std::string> shown;
  for (const Verdict& verdict : answers) {
    for (const Failure& failure : FailuresOf(verdict)) shown.insert(failure.finding().defect);
  }
  shown.erase("");
  const auto has_run = [&](const std::string& scenarios) {
    return std::ranges::any_of(
        answers, [&](const Verdict& one) { return suite::MatchesGlob(scenarios, one.scenario); });
  };
  const auto is_first_of_kind = [&](const std::string& scenarios) {
    return suite::IsWorkload(scenarios) ? !before.HasWorkloads() : before.empty();
  };
  for (const KnownFailures& other : lists.unmeasured ? lists.unmeasured->lists : lists.nearest) {
    list.TakeUncertain(other, [&](const auto& scenarios, const auto& defect, bool /*may_pass*/) {
      return is_first_of_kind(scenarios) && shown.contains(defect) && has_run(scenarios);
    });
  }
  for (const KnownFailures& other : lists.nearest) {
    list.TakeUncertain(other, [&](const auto& scenarios, const auto& defect, bool may_pass) {
      if (!is_first_of_kind(scenarios) || rejected.contains(defect)) return false;
      return has_run(scenarios) ? may_pass : suite::IsWorkload(scenarios) && list.HasWorkloads();
    });
  }
}

bool HasNewViolation(const Verdict& verdict) {
  return std::ranges::any_of(NewFailuresOf(verdict), &Failure::is_violation);
}

class ListUpdater {
 public:
  ListUpdater(const ListUpdate& update, Lists lists)
      : update_(update), lists_(std::move(lists)), reasons_(RecordedReasons(update)) {}

  Result<UpdatedList> From(verdict::RunSummary& summary) {
    const KnownFailures& before = *lists_.known;
    ATREST_ASSIGN(const Lists earlier, before.empty() && before.suite_version().empty()
                                           ? Result<Lists>(Lists())
                                           : update_.choose(/*is_update=*/false));
    const std::vector<Verdict> answers = AnswersUnder(lists_, summary);
    KnownFailures list = before.Updated(answers, lists_.related, reasons_);
    if (update_.is_of_user) TakeSuppliedEntries(lists_, earlier.rejected, answers, list);
    if (update_.is_whole && lists_.scenario_ids) list.DropUnknown(*lists_.scenario_ids);
    list.set_suite_version(SuiteVersionAfter(earlier));
    ATREST_ASSIGN(Lists next, Write(list));
    // Signatures accept less under a list that does not cite their defect, so that needs an entry.
    std::vector<Verdict> left = AnswersUnder(next, summary);
    std::erase_if(left, [](const Verdict& verdict) { return !HasNewViolation(verdict); });
    if (!left.empty()) {
      list = list.Updated(left, lists_.related, reasons_);
      ATREST_ASSIGN(next, Write(list));
    }
    std::vector<std::string> changes = list.ChangesFrom(before);
    for (const std::string& line :
         before.empty() ? std::vector<std::string>() : list.Unseen(answers))
      changes.push_back("kept, but not seen in this run: " + line);
    for (Verdict& verdict : summary.verdicts) {
      verdict = Relisted(verdict, next);
      if (!KnownFailures::IsAnswer(verdict))
        changes.push_back("unchanged, because it has no answer: " + verdict.scenario);
    }
    return UpdatedList{std::move(next), std::move(changes)};
  }

 private:
  // The scenarios that have not run still need the supplied list, if they are newer than this one.
  std::string SuiteVersionAfter(const Lists& earlier) const {
    const std::string& recorded = lists_.known->suite_version();
    if (update_.suite_version.empty()) return recorded;
    if (update_.is_whole) return update_.suite_version;
    if (!recorded.empty()) return recorded;
    return earlier.supplement ? earlier.supplement->version() : update_.suite_version;
  }

  Result<Lists> Write(const KnownFailures& list) const {
    ATREST_TRY(update_.write(lists_.path, list.Print()));
    return update_.choose(/*is_update=*/!update_.is_of_user);
  }

  const ListUpdate& update_;
  const Lists lists_;
  const std::map<std::string, std::string> reasons_;
};

}  // namespace

Result<UpdatedList> UpdateList(const ListUpdate& update, verdict::RunSummary& summary) {
  ATREST_ASSIGN(Lists lists, update.choose(/*is_update=*/true));
  if (!lists.known) return Status(Code::kInvalid, "there is no list to update");
  const Status may = KnownFailures::MayUpdateFrom(summary, !update.is_of_user);
  if (!may.ok()) {
    return Status(may.code(),
                  "--update left " + lists.name +
                      " as it was, since a list cannot be made of this run: " + may.message());
  }
  return ListUpdater(update, std::move(lists)).From(summary);
}

}  // namespace atrest::policy
