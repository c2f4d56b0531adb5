// What `atrest run --gate` takes of the suite (docs/reference/runs.md#the-gate).
// Ownership: the rules are borrowed.
// Threads: values.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/check.h"

namespace atrest::suite {

class Gate {
 public:
  Gate(const ScorecardRules& rules, verdict::SuiteProfile profile)
      : rules_(rules), is_by_evidence_(profile.Has(verdict::SuiteFeature::kGateByEvidence)) {}

  // Those that it is about. It also has some scenarios of the others.
  std::set<size_t> Rows() const;
  // Whether it runs this scenario, variant, workload or trial if the user names it.
  bool Admits(const scenario::Scenario& scenario) const;
  // Whether it does so anyway.
  bool Has(const scenario::Scenario& scenario) const;
  // The number of steps in the histories of a trial.
  size_t DepthOf(const std::string& trial) const;

 private:
  const ScorecardRules& rules_;
  bool is_by_evidence_;
};

}  // namespace atrest::suite
