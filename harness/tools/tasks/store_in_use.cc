#include "harness/tools/tasks/store_in_use.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/source/store_in_use.h"

namespace atrest::tasks {
namespace {

Conclusion InUse() { return {.words = kSafetyWords, .doubts = {"the store is in use"}}; }

}  // namespace

bool HasSourceChanged(const source::Request& request) {
  if (!request.view) return false;
  request.view->Compare(false);
  return request.view->has_changed();
}

void AddUseOfSource(const source::Request& request, analysis::Findings& findings) {
  if (!request.view) return;
  request.view->Compare(false);
  source::AddUseFindings(*request.view, findings);
}

void NoteUseOfSource(const source::Request& request, rescue::Report& report) {
  if (!request.view) return;
  stores::live::View& view = *request.view;
  view.Compare(!report.is_all());
  if (!view.is_in_use()) return;
  analysis::Judgement& judgement = report.judgement;
  if (judgement.input) source::NoteUse(view, *judgement.input);
  if (judgement.output) source::WithholdVerdicts(view, judgement.output->findings);
  source::WithholdVerdicts(view, judgement.carried_over);
  source::AddUseFindings(view, judgement.carried_over);
  for (rescue::Rescued& stream : report.streams) {
    if ((stream.lost.empty() && stream.to_check.empty()) || !view.IsChanging(stream.name)) continue;
    // Without the key, the data is missing whatever the server does.
    if (report.locked > 0 && !stream.is_written) continue;
    const std::string problem = stream.lost.empty() ? "needs checking" : "seems to be missing";
    for (std::string& loss : std::exchange(stream.lost, {}))
      stream.to_check.push_back(std::move(loss));
    analysis::Finding& doubt = judgement.carried_over.emplace_back(source::ChangedWhileRead(
        "The store is in use, so what " + problem + " may only be a write in progress."));
    doubt.stream = stream.name;
  }
}

Ending RefuseChangingStore(bool as_json, const Console& console) {
  const analysis::Findings findings = {source::ChangedWhileRead(
      "The store is in use, and this command needs one that does not change.")};
  if (as_json) {
    const nlohmann::ordered_json json = {{"answer", NameOf(analysis::Answer::kUnknown)},
                                         {"findings", analysis::FindingsJson(findings)}};
    console.out << JsonText(json, 2) << "\n";
  } else {
    diagnosis::Paragraphs head;
    head.Add("Answer", "UNKNOWN. Nothing was written.");
    console.Print(head.text() + analysis::FindingsText(findings, true));
  }
  return InUse();
}

Ending BlameChanges(const source::Request& request, Ending ending) {
  if (ending.error.empty() || !HasSourceChanged(request) || !request.view->is_broken())
    return ending;
  return {InUse(),
          "the answer is unknown, because the store is in use and changed while it was read. Run "
          "the command again, or stop the server first. The error was: " +
              ending.error};
}

}  // namespace atrest::tasks
