#include "harness/tools/source/store_in_use.h"

#include <algorithm>
#include <utility>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/finding_kinds.h"

namespace atrest::source {
namespace {

constexpr char kNoConsistentView[] =
    "The store is in use, and it changed too quickly to be read as it was at one moment.";

bool MayBeUnfinishedWrite(const stores::live::View& view, const analysis::Finding& finding) {
  if (IsSafe(finding.effect) || finding.id == analysis::ids::kChangedWhileRead) return false;
  if (Has(finding, analysis::kAsksForInput) || Has(finding, analysis::kUselessKey)) return false;
  // Such a finding is already as uncertain as it can be, and its advice still holds.
  if (finding.effect == analysis::Effect::kUnpredictable) return false;
  const bool has_place =
      !finding.stream.empty() || !finding.folder.empty() || !finding.file.empty();
  // What has no place in the store is about the server's settings, unless the view is unreliable.
  if (!has_place && !IsAboutFiles(finding.effect) && !Has(finding, analysis::kClusterMetadata) &&
      !Has(finding, analysis::kDamage) && view.is_consistent())
    return false;
  return view.IsChanging(finding.folder.empty() ? finding.stream : finding.folder);
}

}  // namespace

analysis::Finding StoreInUse() {
  return {.id = analysis::ids::kStoreInUse,
          .effect = analysis::Effect::kHarmless,
          .cause =
              "The store is in use. This result does not cover what its server has written since "
              "the files were read."};
}

analysis::Finding ChangedWhileRead(std::string cause) {
  return {.id = analysis::ids::kChangedWhileRead,
          .cause = std::move(cause),
          .advice = "For a certain answer, stop the server and run this command again."};
}

bool HasChangedWhileRead(const analysis::Findings& findings) {
  return std::ranges::contains(findings, analysis::ids::kChangedWhileRead, &analysis::Finding::id);
}

void WithholdVerdicts(const stores::live::View& view, analysis::Findings& findings) {
  for (analysis::Finding& finding : findings) {
    if (!MayBeUnfinishedWrite(view, finding)) continue;
    analysis::Finding open = ChangedWhileRead(
        "The store is in use, so this may only be a write in progress: " + finding.cause);
    if (!IsAboutFiles(finding.effect)) open.effect = analysis::Effect::kUnpredictable;
    open.stream = std::move(finding.stream);
    open.consumer = std::move(finding.consumer);
    open.file = std::move(finding.file);
    open.folder = std::move(finding.folder);
    // A finding about a consumer can be the only evidence of missing messages.
    open.messages = finding.messages;
    finding = std::move(open);
  }
}

void AddUseFindings(const stores::live::View& view, analysis::Findings& findings) {
  using analysis::Finding;
  if (view.is_in_use() &&
      !std::ranges::contains(findings, analysis::ids::kStoreInUse, &Finding::id))
    findings.push_back(StoreInUse());
  if (!view.is_consistent() && !std::ranges::contains(findings, kNoConsistentView, &Finding::cause))
    findings.push_back(ChangedWhileRead(kNoConsistentView));
}

void NoteUse(const stores::live::View& view, analysis::Analysis& analysis) {
  WithholdVerdicts(view, analysis.findings);
  AddUseFindings(view, analysis.findings);
  if (HasChangedWhileRead(analysis.findings)) analysis.next.reset();
}

}  // namespace atrest::source
