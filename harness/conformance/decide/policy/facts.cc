#include "harness/conformance/decide/policy/facts.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/verdict/circumstances.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Verdict;

const KnownFailures* WorkloadListFor(const Verdict& verdict, const Lists& lists) {
  return lists.of_workloads && suite::IsWorkload(verdict.scenario) ? &*lists.of_workloads : nullptr;
}

void NoteListing(const Lists& lists, const Verdict& verdict, Finding& finding) {
  if (!finding.known.empty()) return;
  const Failure failure(verdict, finding);
  verdict::Listing& listing = finding.listing;
  const KnownFailures* const workloads = WorkloadListFor(verdict, lists);
  if (listing.reason.empty() && workloads != nullptr) listing = workloads->ListingOf(failure);
  if (lists.rejected.contains(listing.defect)) listing = {};
  if (listing.reason.empty() && lists.known) listing = lists.known->ListingOf(failure);
  for (const KnownFailures& list : lists.of_named) {
    if (!listing.reason.empty()) break;
    listing = list.ListingOf(failure);
    listing.is_supplied = false;
  }
  // Only the nearest list may call a pass a known race.
  if (!IsLeftToRegister(lists) || (failure.is_primary() && !verdict::IsFailure(verdict))) return;
  for (const KnownFailures& list : lists.unmeasured->lists) {
    if (listing.reason.empty()) listing = list.ListingOf(failure);
  }
}

void NoteDispute(const Lists& lists, Verdict& verdict) {
  if (std::string dispute = lists.disputes.Explaining(verdict); !dispute.empty()) {
    verdict.kind = verdict::Kind::kDisputed;
    verdict.dispute = std::move(dispute);
  }
}

// These checks see known defects in passing, in scenarios that are about something else.
bool IsLeftToSignatures(const Finding& finding) {
  return finding.check == verdict::Check::kDefinitions ||
         finding.check == verdict::Check::kHiddenHarm ||
         finding.check == verdict::Check::kNarrowDoubts;
}

// A failure such as a wait in vain costs what the reads after it have found to be lost.
void NoteLossBehind(Verdict& verdict) {
  Finding& primary = verdict.primary;
  if (verdict.kind != verdict::Kind::kFail || !verdict.history || !primary.defect.empty() ||
      verdict.suite != verdict::Suite::kConformance ||
      verdict::HarmOf(primary) != verdict::Harm::kNone)
    return;
  const auto is_damage = [](const verdict::Event& event) { return event.facts.contains("tamper"); };
  const auto is_new_loss = [](const Finding& seen) {
    return seen.defect.empty() && verdict::HarmOf(seen) == verdict::Harm::kLoss;
  };
  if (std::ranges::none_of(verdict.history->events, is_damage) &&
      std::ranges::any_of(verdict.survey, is_new_loss))
    primary.harm = verdict::Harm::kLoss;
}

void NoteSignature(const Finding& matched, const suite::Defect& defect, Verdict& verdict) {
  Finding& finding =
      &matched == &verdict.primary
          ? verdict.primary
          : verdict.findings[static_cast<size_t>(&matched - verdict.findings.data())];
  finding.defect = defect.id;
  finding.has_signature = true;
}

// No release that has a list runs these scenarios, but a fork with an opaque format does.
bool IsForOpaqueFormats(const std::string& id) {
  return id.starts_with("crypto/") && id.compare(id.rfind('/') + 1, 4, "own_") == 0;
}

// Signatures take the place of the entries that no list can have: for generated histories, for
// the checks of the state after a crash, for variants, and for the scenarios of opaque formats.
void NoteSignatures(const Lists& lists, const Question& question, Verdict& verdict) {
  const std::string& id = verdict.scenario;
  const bool is_workload = lists.known && suite::IsWorkload(id);
  const bool is_short = suite::IsEnumeration(id);  // Such a history needs no shrinking.
  const bool is_derived = lists.known && (is_short || suite::IsCorpus(id) ||
                                          suite::OriginalOf(id) != id || IsForOpaqueFormats(id));
  const bool is_for_all = question.kind == Question::Kind::kCase || is_workload || is_derived;
  if (!is_for_all && !lists.known) return;
  for (const auto& [matched, match] : lists.record.Match(verdict)) {
    if (!is_for_all && !IsLeftToSignatures(*matched)) continue;
    const suite::Defect* defect = match.defect;
    if (match.needs_shrinking && is_for_all && !is_short) {
      const auto shrunk = question.when_shrunk.find(defect->id);
      defect = shrunk == question.when_shrunk.end() ? nullptr : shrunk->second;
    }
    if (defect == nullptr || !matched->listing.reason.empty() || !matched->beyond_defect.empty() ||
        lists.rejected.contains(defect->id) ||
        (is_workload && matched->check == verdict::Check::kCrashStates))
      continue;
    NoteSignature(*matched, *defect, verdict);
  }
}

// No list has the entries of an unmeasured build, so signatures apply to all its scenarios. A
// generated history is long, and may have by chance what a defect needs shrinking for.
void NoteInheritedDefects(const Lists& lists, Verdict& verdict) {
  if (!IsLeftToRegister(lists)) return;
  for (const auto& [matched, match] : lists.unmeasured->record.Match(verdict)) {
    if (match.defect != nullptr && !matched->has_signature && matched->listing.reason.empty() &&
        matched->beyond_defect.empty() &&
        !(match.needs_shrinking && suite::IsCorpus(verdict.scenario)))
      NoteSignature(*matched, *match.defect, verdict);
  }
}

// No signature finds a defect that is tied to its scenarios, and no measured release of the build's
// series need have it. The list of any release then recognises it.
// REQUIRES: the defects of the verdict are named.
void NoteTiedDefects(const Lists& lists, Verdict& verdict) {
  for (const Failure& failure : FailuresOf(verdict)) {
    const Finding& finding = failure.finding();
    if (!failure.is_violation() || !IsLeftToRegister(lists)) continue;
    const suite::Defect* const defect = lists.unmeasured->record.Find(finding.defect);
    if (defect != nullptr && !defect->tied.empty() && finding.listing.reason.empty() &&
        finding.beyond_defect.empty() && MayAcceptBySignature(failure, lists))
      NoteSignature(finding, *defect, verdict);
  }
}

// REQUIRES: the defects of the verdict are named.
void NoteNamedDefects(const Lists& lists, Verdict& verdict) {
  const auto note = [&](Finding& finding) {
    const suite::Defect* const defect = lists.record.Find(finding.defect);
    if (defect != nullptr && lists.named.contains(defect->id) && finding.beyond_defect.empty() &&
        finding.listing.reason.empty() && !finding.has_signature)
      finding.listing = {defect->Reason(), defect->id};
  };
  if (verdict::IsFailure(verdict)) note(verdict.primary);
  std::ranges::for_each(verdict.findings, note);
}

// A server that passes a scenario by doing the harm that 0.25.6 does has that defect.
void NoteImitatedDefect(const Lists& lists, Verdict& verdict) {
  if (!verdict.is_imitation || verdict.kind != verdict::Kind::kPass) return;
  const suite::Defect* const defect = lists.record.ExpectedBy(verdict.scenario);
  if (defect == nullptr) return;
  verdict.primary.defect = defect->id;
  verdict.primary.has_signature = true;
}

}  // namespace

bool MayAcceptBySignature(const Failure& failure, const Lists& lists) {
  const std::string& defect = failure.finding().defect;
  const DefectRecord& record = RecordOfBuild(lists);
  return lists.known && !lists.rejected.contains(defect) &&
         std::ranges::contains(record.Present(), defect, &suite::Defect::id);
}

Verdict WithFacts(Verdict verdict, const Lists& lists, const Question& question) {
  const bool is_run = question.kind == Question::Kind::kRun;
  if (is_run) NoteDispute(lists, verdict);
  NoteListing(lists, verdict, verdict.primary);
  for (Finding& finding : verdict.findings) NoteListing(lists, verdict, finding);
  NoteSignatures(lists, question, verdict);
  if (is_run) NoteInheritedDefects(lists, verdict);
  const DefectRecord& record = RecordOfBuild(lists);
  // An entry says which defect bounds the harm, so the survey comes after the entries. A generated
  // case has all of its harm among its findings already.
  const bool is_repetition = question.kind == Question::Kind::kRepetition;
  const size_t reported = verdict.findings.size();
  if (question.kind != Question::Kind::kCase && !is_repetition) record.Name(verdict);
  for (size_t i = reported; i < verdict.findings.size(); ++i)
    NoteListing(lists, verdict, verdict.findings[i]);
  if (is_run) NoteTiedDefects(lists, verdict);
  if (is_run) NoteNamedDefects(lists, verdict);
  if (is_run) NoteLossBehind(verdict);
  if (is_run) NoteImitatedDefect(lists, verdict);
  NarrowToQuestion(question, verdict);
  if (verdict.unobserved && (is_run || is_repetition)) {
    lists.record.RefuseUnobserved(verdict);
    NoteListing(lists, verdict, verdict.primary);
  }
  return verdict;
}

}  // namespace atrest::policy
