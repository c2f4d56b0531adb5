// One attempt at a scenario: an execution with all checks that need further targets.
// Errors: what a target does is in the verdicts.
// Threads: none shared.
#pragma once

#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/opaque/experiment.h"

namespace atrest::runner {

// Tells each observer in turn. Those that are null are left out.
class Observers : public StepObserver {
 public:
  explicit Observers(std::vector<StepObserver*> all);
  Status Before(size_t index, driver::Driver& driver) override;
  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;

 private:
  std::vector<StepObserver*> all_;
};

struct Checked : Executed {
  ExperimentResult experiments = {};  // They are part of the verdict already.
};

// Like ExecuteWith, followed by the experiments and by the trials of refusals. Unless
// `options.surveys`, damage is undone only for a scenario that cites the rule.
Checked ExecuteChecked(const scenario::Scenario& scenario, driver::Driver& target,
                       const driver::DriverFactory& make_driver, const Suite& suite,
                       env::FileSystem& fixtures, ExecuteOptions options);

policy::Attempt AttemptOf(verdict::Verdict verdict, const Executed& executed,
                          const driver::Driver& target);

}  // namespace atrest::runner
