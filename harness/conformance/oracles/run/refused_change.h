// A store may refuse to encrypt its plaintext, or to switch its cipher. Its cluster may do so only
// if its single server does too, which this check tries on a second instance.
// Ownership: the scenario is borrowed. Errors: a check that breaks off is noted in the result.
// Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/opaque/experiment.h"

namespace atrest::runner {

class RefusedChange : public StepObserver {
 public:
  RefusedChange(const scenario::Scenario& scenario);

  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;

  void Conclude(const driver::DriverFactory& make_driver, ExperimentResult& result) const;

 private:
  Result<bool> IsAcceptedAlone(const driver::DriverFactory& make_driver) const;

  const scenario::Scenario& scenario_;
  bool is_watching_;
  bool has_started_ = false;
  // What the cluster as a whole has done, up to and including the start that it has refused.
  std::vector<scenario::Action> history_;
  scenario::Settings accepted_;  // Of the latest start that has succeeded.
  std::optional<verdict::Finding> refusal_;
};

}  // namespace atrest::runner
