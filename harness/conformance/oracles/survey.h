// Establishes what a failure has cost and what remains of the store, so that a known defect cannot
// hide a larger loss. Damage to files excuses nothing here.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/circumstances.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class Survey {
 public:
  virtual ~Survey() = default;

  // Follows a step. If the survey drives a model, it returns that model's findings.
  virtual std::vector<verdict::Finding> Observe(size_t index, const scenario::Action& action,
                                                const verdict::Observation& seen,
                                                const std::string& node) = 0;
  // What the failure of a scenario's own expectation in step `index` has cost.
  virtual std::vector<verdict::Impact> ImpactsOf(size_t index, const scenario::Scenario& scenario,
                                                 const scenario::Expectation& expectation,
                                                 const verdict::Outcome& outcome) const = 0;
  // The steps that read all that the store owes, with the restarts that this takes. There are none
  // if the scenario has left no way to read it.
  virtual std::vector<scenario::Step> Plan(const scenario::Scenario& scenario,
                                           const verdict::History& history) const = 0;

  // Adds harm that no verdict would report.
  void Add(verdict::Finding finding) { findings_.push_back(std::move(finding)); }
  const std::vector<verdict::Finding>& findings() const { return findings_; }

 private:
  std::vector<verdict::Finding> findings_;
};

}  // namespace atrest::judge
