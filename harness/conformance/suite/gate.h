// What `atrest run --gate` takes of the suite (docs/reference/runs.md#the-gate).
// Ownership: the rules are borrowed.
// Threads: values.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/scenario.h"

namespace atrest::suite {

class Gate {
 public:
  explicit Gate(const ScorecardRules& rules) : rules_(rules) {}

  // Those that it is about. It also has some scenarios of the others.
  std::set<size_t> Rows() const;
  // Whether it runs this scenario, variant, workload or trial if the user names it.
  bool Admits(const scenario::Scenario& scenario) const;
  // Whether it does so anyway.
  bool Has(const scenario::Scenario& scenario) const;
  // The number of steps in the histories of a trial.
  static size_t DepthOf(const std::string& trial);

 private:
  const ScorecardRules& rules_;
};

}  // namespace atrest::suite
