// Names the defect behind a failure, from the supplied lists of all releases of a server. The name
// excuses nothing: only the list that is in use decides what fails a run.
// Threads: values.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/policy/known_failures.h"
#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

class DefectRecord {
 public:
  DefectRecord() = default;
  // One message can mean different defects in two releases, so the nearest list must come first.
  DefectRecord(suite::ScorecardRules rules, std::vector<KnownFailures> lists)
      : rules_(std::move(rules)), lists_(std::move(lists)) {}

  // Sets the member `defect` of the verdict's failure and of its findings, where it is on record.
  void Name(verdict::Verdict& verdict) const;
  // The id of the defect that a list's reason cites; "" if there is none.
  std::string IdOf(const std::string& reason) const;
  // Whether a list says that the scenario shows the defect only if it loses a race.
  bool IsRace(const std::string& scenario, const std::string& defect) const;

 private:
  suite::ScorecardRules rules_;
  std::vector<KnownFailures> lists_;
};

}  // namespace atrest::policy
