#include "harness/conformance/decide/policy/list_update.h"

#include <map>
#include <set>
#include <utility>

#include "harness/conformance/decide/policy/decision.h"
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
  for (const suite::Defect& defect : update.rules.defects) reasons[defect.id] = defect.Reason();
  return reasons;
}

// The update's lists have all supplied entries, so a scenario that has passed despite a known race
// shows its defect too.
std::set<std::string> DefectsToName(const Lists& lists, const std::vector<Verdict>& answers,
                                    bool is_whole) {
  std::set<std::string> ids = lists.named;
  if (is_whole && !lists.of_named.empty()) {
    for (const auto& [scenario, defect] : lists.of_named.front().Fixed(answers)) ids.erase(defect);
  }
  for (const Verdict& verdict : answers) {
    for (const Failure& failure : FailuresOf(verdict)) {
      const verdict::Finding& finding = failure.finding();
      if (finding.beyond_defect.empty())
        ids.insert(finding.defect.empty() ? finding.listing.defect : finding.defect);
    }
  }
  ids.erase("");
  return ids;
}

class ListUpdater {
 public:
  ListUpdater(const ListUpdate& update, Lists lists)
      : update_(update), lists_(std::move(lists)), reasons_(RecordedReasons(update)) {}

  Result<UpdatedList> From(verdict::RunSummary& summary) {
    const KnownFailures& before = *lists_.known;
    std::vector<Verdict> answers = AnswersUnder(lists_, summary);
    KnownFailures list = before;
    std::vector<KnownFailures> related = lists_.related;
    if (lists_.names_defects) {
      list.NameDefects(DefectsToName(lists_, answers, update_.is_whole), update_.rules);
      ATREST_ASSIGN(const Lists named, Write(list));
      answers = AnswersUnder(named, summary);
      related.insert(related.begin(), before);
    }
    list = list.Updated(answers, related, reasons_, update_.is_whole);
    if (update_.is_whole && lists_.scenario_ids) list.DropUnknown(*lists_.scenario_ids);
    ATREST_ASSIGN(Lists next, Write(list));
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
  Result<Lists> Write(const KnownFailures& list) const {
    ATREST_TRY(update_.write(lists_.path, list.Print()));
    return update_.choose(/*is_update=*/!update_.is_of_user && !lists_.names_defects);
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
