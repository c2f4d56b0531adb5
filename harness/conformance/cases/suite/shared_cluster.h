// Joins variants in a JetStream cluster into one scenario, in which each has an account of its own.
// They must do the same to their nodes, so each meets exactly the faults that it would meet alone.
// Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::suite {

// Splits `order`, which has indices of `scenarios`, into the groups that run together. A scenario
// that can share nothing is a group by itself. The exhaustive tests share stores instead.
std::vector<std::vector<size_t>> SharingGroups(const std::vector<scenario::Scenario>& scenarios,
                                               const std::vector<size_t>& order);

class SharedCluster {
 public:
  // REQUIRES: the members are of one group.
  explicit SharedCluster(const std::vector<const scenario::Scenario*>& members);

  const scenario::Scenario& scenario() const { return scenario_; }
  // The index of the member that a finding concerns. There is none if it may concern any.
  std::optional<size_t> OwnerOf(const verdict::Finding& finding) const;

 private:
  void Add(scenario::Step step, std::optional<size_t> owner);

  size_t members_;
  scenario::Scenario scenario_;
  std::vector<std::optional<size_t>> owners_;  // By step.
};

}  // namespace atrest::suite
