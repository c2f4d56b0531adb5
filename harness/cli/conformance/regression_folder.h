// Makes the saved folders of a run's regressions tell the build from its baseline, and replays
// such a folder (conformance/tasks/replay/saved_regression.h).
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>

#include "harness/cli/conformance/target.h"
#include "harness/conformance/tasks/replay/saved_regression.h"
#include "harness/conformance/tasks/run/run.h"

namespace atrest::cli {

struct BuildUnderTest {
  Target target;
  runner::RunOptions options;  // They have no list and no baseline.
};

// The verdict of the run fails only for the finding that the folder seeks.
verdict::RunSummary ReplayRegression(const answer::SavedRegression& saved,
                                     const scenario::Scenario& scenario,
                                     const BuildUnderTest& build, const suite::Suite& suite);

// Gives each regression of the run a command that repeats it, which is `command` followed by the
// id of its scenario. Those of the first causes get a folder below `keep` instead, if that is seen
// to fail on the build and to pass on the baseline.
void OfferRegressions(const BuildUnderTest& build, const BuildUnderTest& baseline,
                      const std::string& command, const std::string& keep,
                      const suite::Suite& suite, verdict::RunSummary& summary);

}  // namespace atrest::cli
