#include "harness/conformance/decide/policy/defect_record.h"

#include <algorithm>
#include <memory>
#include <set>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {
namespace {

using verdict::Finding;
using verdict::Verdict;

// The comparison with an unencrypted store only restates another finding.
bool IsComparison(const Finding& finding) { return finding.crash && finding.crash->is_comparison; }

// An experiment has a store of its own, of which the other findings know nothing.
bool IsOfExperiment(const Finding& finding) {
  return finding.oracle == verdict::Oracle::kExperiment;
}

// Whether `reported` stands for `seen` in the reports.
bool StandsFor(const Finding& reported, const Finding& seen) {
  if (!reported.beyond_defect.empty()) return false;
  return seen.crash ? reported.crash && reported.crash->group == seen.crash->group
                    : IsSameHarm(reported, seen);
}

// REQUIRES: the verdict has a history.
bool HasManyStreams(const Verdict& verdict) {
  constexpr size_t kManyStreams = 20;
  return suite::IsEnumeration(verdict.scenario) ||
         std::ranges::any_of(verdict.history->events, [](const verdict::Event& event) {
           return event.streams.size() >= kManyStreams;
         });
}

// The primary finding comes first, if it is a failure.
template <typename MaybeConstVerdict>
auto ReportedBy(MaybeConstVerdict& verdict) {
  std::vector<decltype(&verdict.primary)> reported;
  if (verdict::IsFailure(verdict)) reported.push_back(&verdict.primary);
  for (auto& finding : verdict.findings) {
    if (!IsComparison(finding)) reported.push_back(&finding);
  }
  return reported;
}

// The findings of one verdict with their matches: the reported ones, and then the survey's.
class Assessment {
 public:
  Assessment(DefectCandidates candidates, Verdict& verdict)
      : verdict_(verdict), reported_(ReportedBy(verdict)) {
    std::vector<const Finding*> all(reported_.begin(), reported_.end());
    for (const Finding* finding : reported_) candidates.cited.insert(finding->defect);
    for (const Finding& finding : verdict.survey) all.push_back(&finding);
    matches_ = MatchDefects(candidates, *verdict.history, all);
  }

  void NameFindings() {
    for (size_t i = 0; i < reported_.size(); ++i) {
      Finding& finding = *reported_[i];
      const suite::Defect* defect = matches_[i].defect;
      if (finding.defect.empty() && defect != nullptr) finding.defect = defect->id;
    }
    for (size_t i = 0; i < verdict_.survey.size(); ++i) {
      const suite::Defect* defect = matches_[reported_.size() + i].defect;
      if (defect != nullptr) verdict_.survey[i].defect = defect->id;
    }
  }

  // What the survey has found and no known defect explains.
  std::vector<Finding> Excess(const DefectRecord& record) const {
    std::vector<Finding> excess;
    std::set<const Finding*> exceeded;
    const auto bounded = std::ranges::find_if(reported_, [&](const Finding* finding) {
      return !IsOfExperiment(*finding) && record.IsBounded(*finding);
    });
    for (size_t i = 0; i < verdict_.survey.size(); ++i) {
      const Finding& seen = verdict_.survey[i];
      if (matches_[reported_.size() + i].defect != nullptr) continue;
      const auto same = std::ranges::find_if(
          reported_, [&](const Finding* finding) { return StandsFor(*finding, seen); });
      if (same == reported_.end()) {
        if (bounded != reported_.end()) excess.push_back(Beyond((*bounded)->defect, seen));
      } else if (verdict::HasEffect(seen) && record.IsBounded(**same) &&
                 exceeded.insert(*same).second) {
        excess.push_back(Beyond((*same)->defect, seen));
      }
    }
    return excess;
  }

 private:
  Finding Beyond(const std::string& defect, const Finding& seen) const {
    const bool is_conformance = verdict_.suite == verdict::Suite::kConformance;
    const bool has_requirement =
        (is_conformance || IsOfExperiment(seen)) && !seen.requirement.empty();
    const std::string beyond = "beyond the known defect " + defect + ": ";
    std::shared_ptr<verdict::CrashExample> crash;
    if (seen.crash) {
      crash = std::make_shared<verdict::CrashExample>(*seen.crash);
      crash->cause.insert(0, beyond);
      crash->bare_message.insert(0, beyond);
      crash->summary += " This is beyond the known defect " + defect + ".";
    }
    return {.oracle = seen.oracle,
            .check = seen.check,
            .requirement = has_requirement || verdict_.requirements.empty()
                               ? seen.requirement
                               : verdict_.requirements.front(),
            .message = beyond + seen.message,
            .place = IsHeldToEnd(seen.check) ? seen.place : "",
            .symptom = seen.symptom,
            .evidence = seen.evidence,
            .trigger = seen.trigger,
            .count = seen.count,
            .harm = verdict::HarmOf(seen),
            .file = seen.file,
            .crash = crash,
            .impacts = seen.impacts,
            .step = seen.step,
            .suite = IsOfExperiment(seen) ? verdict::Suite::kHardening : verdict_.suite,
            .is_layout = seen.is_layout,
            .beyond_defect = defect};
  }

  Verdict& verdict_;
  std::vector<Finding*> reported_;
  std::vector<DefectMatch> matches_;
};

bool IsExplained(const Finding& finding) {
  return !finding.known.empty() || !finding.listing.reason.empty() || finding.has_signature ||
         finding.recurrence.baseline_seen > 0;
}

// Such a finding decides the run, and the repetition after a timeout would discard it.
bool HasNewFailure(const Verdict& verdict) {
  return std::ranges::any_of(verdict.findings, [](const Finding& finding) {
    return !IsExplained(finding) && !IsIncidental(finding);
  });
}

}  // namespace

void DefectRecord::Inherit(const std::vector<nats::Release>& measured,
                           const std::set<std::string>* only) {
  measured_ = measured;
  if (!releases_.empty()) inherited_.merge(ExtendRangesTo(releases_.front(), only));
}

void DefectRecord::AddRelease(const std::string& release) {
  releases_.push_back(release);
  ExtendRangesTo(release, nullptr);
}

std::set<std::string> DefectRecord::ExtendRangesTo(const std::string& release,
                                                   const std::set<std::string>* only) {
  const auto build = suite::ReleaseIn(release);
  if (!build || measured_.empty()) return {};
  const suite::PlaceOfBuild place(*build, measured_);
  const suite::ReleaseRange itself{build->numbers, build->numbers};
  std::vector<suite::Release> others;
  others.reserve(measured_.size());
  for (const nats::Release& other : measured_) others.push_back({other.ToString(), other});
  suite::SortByDistance(*build, others);
  std::set<std::string> doubtful;
  for (suite::Defect& defect : rules_.defects) {
    if (!place.CanHave(defect.releases)) continue;
    if (!defect.Affects(build->name) && !defect.Affects(others.front().name)) {
      if (only != nullptr && !only->contains(defect.id)) continue;
      doubtful.insert(defect.id);
    }
    defect.releases.push_back(itself);
    for (suite::DefectForm& form : defect.signature) {
      if (place.CanShow(form.releases)) form.releases.push_back(itself);
    }
  }
  return doubtful;
}

const suite::Defect* DefectRecord::Find(const std::string& id) const {
  return rules_.DefectNamed(id);
}

const suite::Defect* DefectRecord::ExpectedBy(const std::string& scenario) const {
  for (const suite::Defect& defect : rules_.defects) {
    for (const std::string& pattern : defect.expected_by) {
      if (suite::MatchesGlob(pattern, scenario)) return &defect;
    }
  }
  return nullptr;
}

void DefectRecord::Name(Verdict& verdict) const {
  if (!verdict::IsFailure(verdict) && verdict.findings.empty()) return;
  NameFromLists(verdict);
  MarkOtherReleases(verdict);
  if (!verdict.history) return;
  Assessment assessment({rules_.defects, releases_, {}, HasManyStreams(verdict)}, verdict);
  assessment.NameFindings();
  for (Finding& excess : assessment.Excess(*this)) {
    const auto is_same = [&](const Finding& other) {
      return other.beyond_defect == excess.beyond_defect && other.trigger == excess.trigger &&
             IsSameHarm(other, excess);
    };
    if (std::ranges::none_of(verdict.findings, is_same))
      verdict.findings.push_back(std::move(excess));
  }
}

std::string DefectRecord::IdByFacts(const Verdict& verdict, const Finding& finding) const {
  const suite::Defect* const named = Find(finding.defect);
  if (named == nullptr || !named->BoundsHarm() || !verdict.history || !verdict::HasEffect(finding))
    return finding.defect;
  // The other findings may have destroyed the stream first.
  std::vector<const Finding*> all = ReportedBy(verdict);
  all.push_back(&finding);
  const DefectCandidates candidates{
      rules_.defects, releases_, {named->id}, HasManyStreams(verdict), /*needs_logs=*/true};
  const suite::Defect* const fitting =
      MatchDefects(candidates, *verdict.history, all).back().defect;
  return fitting == nullptr ? "" : fitting->id;
}

// A user's list that accepts a failure for a reason of its own promises nothing about its extent.
bool DefectRecord::IsBounded(const Finding& finding) const {
  const suite::Defect* const defect = Find(finding.defect);
  return defect != nullptr && defect->BoundsHarm() &&
         verdict::HarmOf(finding) != verdict::Harm::kExposure &&
         (finding.listing.reason.empty() || finding.listing.defect == defect->id);
}

void DefectRecord::RefuseUnobserved(Verdict& verdict) const {
  const bool is_accepted = verdict::IsPass(verdict) || IsExplained(verdict.primary);
  if (!verdict.unobserved || !is_accepted || HasNewFailure(verdict)) return;
  std::string message = verdict.unobserved->why;
  if (verdict.unobserved->is_of_survey) {
    const std::vector<Finding*> reported = ReportedBy(verdict);
    const auto accepted = std::ranges::find_if(reported, [&](const Finding* finding) {
      return IsExplained(*finding) && !IsOfExperiment(*finding) && IsBounded(*finding);
    });
    if (accepted == reported.end()) return;
    message = "after the known defect " + (*accepted)->defect +
              ", the store could not be read: " + message;
  }
  if (verdict::IsFailure(verdict)) {
    verdict.primary.suite = verdict.suite;
    verdict.findings.push_back(std::move(verdict.primary));
  }
  verdict.kind = verdict.unobserved->kind;
  verdict.primary = {.message = message};
  if (verdict.kind == verdict::Kind::kTimeout) verdict.primary.symptom = NameOf(verdict.kind);
  verdict.unobserved.reset();
}

void DefectRecord::NameFromLists(Verdict& verdict) const {
  for (Finding* finding : ReportedBy(verdict)) {
    if (finding->defect.empty() && Find(finding->listing.defect) != nullptr)
      finding->defect = finding->listing.defect;
    for (const KnownFailures& list : lists_) {
      if (finding->defect.empty()) finding->defect = list.ListingOf({verdict, *finding}).defect;
    }
  }
}

// Only a list can name such a defect, since a signature applies to the releases of its defect.
void DefectRecord::MarkOtherReleases(Verdict& verdict) const {
  if (releases_.empty() || !suite::ReleaseIn(releases_.front())) return;
  const std::vector<const suite::Defect*> present = Present();
  for (Finding* finding : ReportedBy(verdict)) {
    const suite::Defect* const defect = Find(finding->defect);
    finding->is_of_other_releases = defect != nullptr && !std::ranges::contains(present, defect);
  }
}

std::vector<std::pair<const Finding*, DefectMatch>> DefectRecord::Match(
    const Verdict& verdict) const {
  if (!verdict.history) return {};
  const std::vector<const Finding*> reported = ReportedBy(verdict);
  std::vector<std::pair<const Finding*, DefectMatch>> matches;
  const DefectCandidates candidates{rules_.defects, releases_, {}, HasManyStreams(verdict)};
  for (const DefectMatch& match : MatchDefects(candidates, *verdict.history, reported))
    matches.emplace_back(reported[matches.size()], match);
  return matches;
}

bool DefectRecord::IsRace(const std::string& scenario, const std::string& defect) const {
  return std::ranges::any_of(lists_, [&](const KnownFailures& list) {
    Verdict passed;
    passed.scenario = scenario;
    return list.ListingOf(Failure(passed)).defect == defect;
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
