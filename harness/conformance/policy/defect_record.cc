#include "harness/conformance/policy/defect_record.h"

#include <algorithm>
#include <optional>

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Verdict;

// The comparison with an unencrypted store only restates another finding.
bool IsComparison(const Finding& finding) { return finding.crash && finding.crash->is_comparison; }

// The survey has such a finding if one of its steps has timed out.
bool IsTimeout(const Finding& seen) { return seen.oracle == verdict::Oracle::kUnchecked; }

// The primary finding comes first, if it is a failure.
std::vector<Finding*> ReportedBy(Verdict& verdict) {
  std::vector<Finding*> reported;
  if (verdict::IsFailure(verdict)) reported.push_back(&verdict.primary);
  for (Finding& finding : verdict.findings) {
    if (!IsComparison(finding)) reported.push_back(&finding);
  }
  return reported;
}

// The findings of one verdict with their matches: the reported ones, and then the survey's.
class Assessment {
 public:
  Assessment(DefectCandidates candidates, Verdict& verdict)
      : defects_(candidates.defects), verdict_(verdict), reported_(ReportedBy(verdict)) {
    std::vector<const Finding*> all(reported_.begin(), reported_.end());
    for (const Finding* finding : reported_) candidates.cited.insert(finding->defect);
    for (const Finding& finding : verdict.survey) all.push_back(&finding);
    matches_ = MatchDefects(candidates, *verdict.history, all);
  }

  void NameReported() {
    for (size_t i = 0; i < reported_.size(); ++i) {
      Finding& finding = *reported_[i];
      const suite::Defect* defect = matches_[i].defect;
      if (defect == nullptr && finding.oracle == verdict::Oracle::kExpectation)
        defect = DefectInStep(finding.step);
      if (finding.defect.empty() && defect != nullptr) finding.defect = defect->id;
    }
  }

  // What the survey has found and no known defect explains.
  std::vector<Finding> Excess(const DefectRecord& record) const {
    std::vector<Finding> excess;
    const auto bounded = std::ranges::find_if(
        reported_, [&](const Finding* finding) { return IsBounded(*finding, record); });
    if (bounded == reported_.end()) return excess;
    for (size_t i = 0; i < verdict_.survey.size(); ++i) {
      const Finding& seen = verdict_.survey[i];
      const DefectMatch& match = SurveyMatch(i);
      if (match.defect != nullptr || IsComparison(seen) || IsTimeout(seen)) continue;
      const auto same = std::ranges::find_if(
          reported_, [&](const Finding* finding) { return finding->message == seen.message; });
      if (same == reported_.end()) {
        excess.push_back(Beyond((*bounded)->defect, seen));
      } else if (match.exceeded != nullptr && IsBounded(**same, record)) {
        excess.push_back(Beyond((*same)->defect, seen));
      }
    }
    return excess;
  }

  // The message for a verdict whose accepted defect may hide more, because the survey timed out.
  std::optional<std::string> Timeout(const DefectRecord& record) const {
    const auto late = std::ranges::find_if(verdict_.survey, IsTimeout);
    const auto accepted = std::ranges::find_if(reported_, [&](const Finding* finding) {
      return !finding->known.empty() && IsBounded(*finding, record);
    });
    const bool is_open = verdict::IsPass(verdict_) ||
                         (verdict_.kind == verdict::Kind::kFail && !verdict_.primary.known.empty());
    if (!is_open || late == verdict_.survey.end() || accepted == reported_.end())
      return std::nullopt;
    return "after the known defect " + (*accepted)->defect +
           ", the store could not be read: " + late->message;
  }

 private:
  const DefectMatch& SurveyMatch(size_t index) const { return matches_[reported_.size() + index]; }

  // A scenario's own expectation fails in words of its own. It has met a defect if that explains
  // all that the model objects to in the same step.
  const suite::Defect* DefectInStep(size_t step) const {
    const suite::Defect* defect = nullptr;
    for (size_t i = 0; i < verdict_.survey.size(); ++i) {
      if (verdict_.survey[i].step != step) continue;
      if (SurveyMatch(i).defect == nullptr) return nullptr;
      if (defect == nullptr) defect = SurveyMatch(i).defect;
    }
    return defect;
  }

  // A user's list that accepts a failure for a reason of its own promises nothing about its extent.
  // An experiment has a store of its own, of which the survey knows nothing.
  bool IsBounded(const Finding& finding, const DefectRecord& record) const {
    if (finding.oracle == verdict::Oracle::kExperiment) return false;
    const auto defect = std::ranges::find(defects_, finding.defect, &suite::Defect::id);
    return defect != defects_.end() && !defect->signature.empty() &&
           defect->cost != suite::DefectCost::kExposed &&
           verdict::HarmOf(finding) != verdict::Harm::kExposure &&
           (finding.known.empty() || record.IdOf(finding.known) == defect->id);
  }

  Finding Beyond(const std::string& defect, const Finding& seen) const {
    const bool is_conformance = verdict_.suite == verdict::Suite::kConformance;
    const bool has_requirement = is_conformance && !seen.requirement.empty();
    return {.oracle = seen.oracle,
            .requirement = has_requirement || verdict_.requirements.empty()
                               ? seen.requirement
                               : verdict_.requirements.front(),
            .message = "beyond the known defect " + defect + ": " + seen.message,
            .since = verdict::Since::kSuite06,
            .harm = verdict::HarmOf(seen),
            .suite = verdict_.suite,
            .needs_strict = false};
  }

  const std::vector<suite::Defect>& defects_;
  const Verdict& verdict_;
  std::vector<Finding*> reported_;
  std::vector<DefectMatch> matches_;
};

// Such a finding decides the run, and the repetition after a timeout would discard it.
bool HasNewFailure(const Verdict& verdict) {
  return std::ranges::any_of(verdict.findings, [](const Finding& finding) {
    return finding.known.empty() && !finding.needs_strict;
  });
}

// The accepted failure becomes an additional finding.
void TurnIntoTimeout(const std::string& message, Verdict& verdict) {
  if (verdict::IsFailure(verdict)) {
    verdict.primary.suite = verdict.suite;
    verdict.findings.push_back(std::move(verdict.primary));
  }
  verdict.kind = verdict::Kind::kTimeout;
  verdict.primary = {.message = message};
}

}  // namespace

std::string DefectRecord::IdOf(const std::string& reason) const {
  const suite::Defect* const defect = reason.empty() ? nullptr : rules_.DefectOf(reason);
  return defect == nullptr ? "" : defect->id;
}

void DefectRecord::Name(Verdict& verdict) const {
  if (!verdict::IsFailure(verdict) && verdict.findings.empty()) return;
  NameFromLists(verdict);
  if (!verdict.history) return;
  Assessment assessment({rules_.defects, releases_}, verdict);
  assessment.NameReported();
  const std::optional<std::string> timeout = assessment.Timeout(*this);
  for (Finding& excess : assessment.Excess(*this)) {
    if (std::ranges::count(verdict.findings, excess.message, &Finding::message) == 0)
      verdict.findings.push_back(std::move(excess));
  }
  if (timeout && !HasNewFailure(verdict)) TurnIntoTimeout(*timeout, verdict);
}

void DefectRecord::Accept(Verdict& verdict) const {
  if (!verdict.history) return;
  const std::vector<Finding*> reported = ReportedBy(verdict);
  const std::vector<DefectMatch> matches =
      Match(*verdict.history, {reported.begin(), reported.end()});
  for (size_t i = 0; i < reported.size(); ++i) {
    const suite::Defect* const defect = matches[i].defect;
    if (defect == nullptr || matches[i].needs_shrinking || !reported[i]->known.empty()) continue;
    reported[i]->known =
        defect->summary + " docs/" + suite::ScorecardRules::kPage + "#" + defect->id;
  }
}

void DefectRecord::NameFromLists(Verdict& verdict) const {
  const auto take_names = [&](const Verdict& marked) {
    if (verdict::IsFailure(verdict) && verdict.primary.defect.empty())
      verdict.primary.defect = IdOf(marked.primary.known);
    for (size_t i = 0; i < verdict.findings.size(); ++i) {
      Finding& finding = verdict.findings[i];
      if (finding.defect.empty() && !IsComparison(finding))
        finding.defect = IdOf(marked.findings[i].known);
    }
  };
  take_names(verdict);
  Verdict marked = verdict;
  for (const KnownFailures& list : lists_) {
    list.Mark(marked);
    take_names(marked);
  }
}

std::vector<DefectMatch> DefectRecord::Match(const verdict::History& history,
                                             const std::vector<const Finding*>& findings) const {
  return MatchDefects({rules_.defects, releases_}, history, findings);
}

bool DefectRecord::IsRace(const std::string& scenario, const std::string& defect) const {
  return std::ranges::any_of(lists_, [&](const KnownFailures& list) {
    Verdict passed;
    passed.scenario = scenario;
    list.Mark(passed);
    return IdOf(passed.primary.known) == defect;
  });
}

std::vector<const suite::Defect*> DefectRecord::Present() const {
  std::vector<const suite::Defect*> present;
  for (const suite::Defect& defect : rules_.defects) {
    const auto has_it = [&](const std::string& release) { return defect.Affects(release); };
    if (std::ranges::any_of(releases_, has_it)) present.push_back(&defect);
  }
  return present;
}

}  // namespace atrest::policy
