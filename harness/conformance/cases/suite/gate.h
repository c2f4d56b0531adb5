// What `atrest run --gate` takes of the suite (docs/reference/runs.md#the-gate), as
// scenarios/gate.json says.
// Ownership: the rules are borrowed.
// Threads: values.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/scenario.h"

namespace atrest::suite {

class Gate {
 public:
  static Result<Gate> Load(env::FileSystem& files, const std::string& root,
                           const ScorecardRules& rules);

  // The categories that it is about. It also has some scenarios of the others.
  const std::set<size_t>& categories() const { return categories_; }
  // Whether it runs this scenario, variant, workload or exhaustive test if the user names it.
  bool Admits(const scenario::Scenario& scenario) const;
  // Whether it does so anyway.
  bool Has(const scenario::Scenario& scenario) const;
  // The number of steps in the operation sequences of an exhaustive test.
  size_t DepthOf(const std::string& test) const;

 private:
  using Patterns = std::vector<std::string>;

  explicit Gate(const ScorecardRules& rules) : rules_(&rules) {}
  void Read(scenario::JsonCursor& entry);

  const ScorecardRules* rules_;
  std::set<size_t> categories_;
  Patterns clusters_;
  Patterns added_;
  Patterns omitted_;
  std::map<std::string, size_t> depths_;
};

}  // namespace atrest::suite
