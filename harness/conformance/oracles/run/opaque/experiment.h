// Checks that need more than the steps of a scenario, such as further targets or several starts.
// They know no file format. To add one, write its function and give it a row in experiment.cc.
// Errors: a Status if the harness cannot act. Threads: none shared.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::runner {

struct ExperimentSetup {
  const scenario::Scenario& scenario;
  driver::Driver& finished;  // The target on which the scenario has passed.
  const driver::DriverFactory& make_driver;
};

// It is empty for a scenario that the experiment does not concern.
struct ExperimentResult {
  std::vector<verdict::Finding> findings = {};
  std::vector<std::string> unchecked = {};  // A sentence for each check that could not be made.
  bool is_inconclusive = false;             // The scenario's own question has no answer.
  std::string unanswered = {};  // Why a check that the target can undergo has broken off.
};

// Fails with kUnsupported if the target cannot perform the step, and with kTimeout if it has given
// no valid answer. A crash is an answer.
Status CheckAnswered(const scenario::Action& action, const verdict::Outcome& outcome);

// Records why an experiment has ended early. Only what the target cannot do, or does not have, is
// a reason to skip it.
void NoteNoEvidence(std::string_view requirement, const Status& why, ExperimentResult& result);

// Runs all experiments, and merges their results.
Result<ExperimentResult> RunExperiments(const ExperimentSetup& setup);

// The first finding against a requirement that the scenario cites fails it, and the others are
// additional findings. Without such a failure, an inconclusive result turns a pass into a skip.
// An unanswered one leaves the scenario inconclusive.
// A saved run keeps the result, because it cannot start the target again.
void ApplyExperiments(const ExperimentResult& result, verdict::Verdict& verdict);

}  // namespace atrest::runner
