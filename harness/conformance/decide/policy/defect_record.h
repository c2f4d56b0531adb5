// Names the defect behind a failure: from the supplied lists of all releases, which know
// their scenarios, and from the signatures, which apply to any history (defect_match.h). The name
// excuses nothing by itself: facts.cc says where a match takes the place of an entry.
// Threads: values.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/decide/policy/defect_match.h"
#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

class DefectRecord {
 public:
  DefectRecord() = default;
  // One message can mean different defects in two releases, so the nearest list must come first.
  // Signatures apply only if `release` is that of the server.
  DefectRecord(suite::ScorecardRules rules, std::vector<KnownFailures> lists,
               const std::string& release = "")
      : rules_(std::move(rules)), lists_(std::move(lists)), releases_{release} {}

  // The server inherits each defect that it can have by its place among these releases, in the
  // forms that its neighbours have. A defect is doubtful if its ranges have neither the server's
  // release nor the nearest measured one. With `only`, a doubtful one must have one of these ids.
  void Inherit(const std::vector<nats::Release>& measured,
               const std::set<std::string>* only = nullptr);
  // Another release takes part in the histories, as the older server of an upgrade. If Inherit has
  // named the measured releases, this one inherits too.
  void AddRelease(const std::string& release);
  // Whether the server has inherited this defect although it is doubtful.
  bool IsInherited(const std::string& id) const { return inherited_.contains(id); }

  // Sets the member `defect` of the verdict's failure and of its findings, where it is on record.
  // If the survey shows more harm than that defect does, each excess becomes a new finding.
  void Name(verdict::Verdict& verdict) const;
  // A list names a defect by its scenario and its effect, which another bug may share. This gives
  // the id only if the signature fits too, with its line in the log. REQUIRES: Name was called.
  std::string IdByFacts(const verdict::Verdict& verdict, const verdict::Finding& finding) const;
  // Leaves the verdict inconclusive if all its failures are explained, but not all was observed.
  void RefuseUnobserved(verdict::Verdict& verdict) const;
  // Matches the failures of a generated history, which no list can know.
  std::vector<std::pair<const verdict::Finding*, DefectMatch>> Match(
      const verdict::Verdict& verdict) const;
  // Null if the register has no such defect.
  const suite::Defect* Find(const std::string& id) const;
  // The defect whose harm this compatibility scenario expects; null if there is none.
  const suite::Defect* ExpectedBy(const std::string& scenario) const;
  // Whether a list says that the scenario shows the defect only if it loses a race.
  bool IsRace(const std::string& scenario, const std::string& defect) const;
  // Whether the signature of the finding's defect limits what else may be lost.
  bool IsBounded(const verdict::Finding& finding) const;
  // The defects of the server's release, with those that it has inherited.
  std::vector<const suite::Defect*> Present() const;

 private:
  void NameFromLists(verdict::Verdict& verdict) const;
  void MarkOtherReleases(verdict::Verdict& verdict) const;
  // Returns the ids of the doubtful defects that the release has inherited.
  std::set<std::string> ExtendRangesTo(const std::string& release,
                                       const std::set<std::string>* only);

  suite::ScorecardRules rules_;
  std::vector<KnownFailures> lists_;
  std::vector<std::string> releases_;
  std::vector<nats::Release> measured_;
  std::set<std::string> inherited_;
};

}  // namespace atrest::policy
