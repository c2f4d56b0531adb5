// Performs a workload once under the recorder, and cuts what happened into runs: one for each time
// that the server was started. Everything that is in the store when a run begins counts as safe, as
// if the machine had been idle since the previous run.
// Errors: the verdict says why a workload could not be recorded or replayed.
// Threads: as the driver.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/cases/crash/states.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/oracles/crash/owed.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::crash {

// Positions count the calls of the run.
struct RecordedStep {
  size_t index = 0;     // In the workload.
  size_t end = 0;       // The position at which the harness went on to the next step.
  size_t answered = 0;  // From this position on, the client may have had the step's answer.
  Owed owed = {};       // After the step.
};

struct RecordedRun {
  scenario::Settings settings = {};
  Trace trace = {};
  Image end = {};
  Owed owed_before = {};
  std::vector<RecordedStep> steps = {};  // The first is the start, and the last a stop or a kill.
  size_t first_prefix = 0;               // Earlier calls only prepare the store.
  bool is_stopped = false;               // It ended in order, and not by a kill.

  // The number of steps that had been answered at POSITION.
  size_t AnsweredAt(size_t position) const;
  // The number of steps that had begun when the first PREFIX calls were made; at least 1.
  size_t BegunAt(size_t prefix) const;
  // What is owed if the store may be as after any number of steps from FIRST to LAST.
  Owed OwedThroughout(size_t first, size_t last) const;
};

struct RecordedWorkload {
  verdict::Verdict verdict = {};  // If it is not a pass, there are no runs.
  std::vector<RecordedRun> runs = {};
  // Says what the server has refused although the workload needs it, or is empty. The runs then
  // lack a part of what was to be tested.
  std::string refusal = {};
};

// REQUIRES: WORKLOAD is Prepared (workloads.h), and DRIVER is fresh.
RecordedWorkload RecordWorkload(const scenario::Scenario& workload, driver::Driver& driver,
                                const suite::Suite& suite, env::FileSystem& fixtures);

// "rename a.tmp to a". It is "" for a call that a report need not show.
std::string DescribeCall(const verdict::FileCall& call);

}  // namespace atrest::crash
