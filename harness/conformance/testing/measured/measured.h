// What the real server was measured to do (fixtures/), asked of any target, as scenarios:
//   stores/NAME/N        each opening of each golden store gives at every sequence what the real
//                        server gave, and logs the same errors
//   damage/NAME          each case of damage ends in the same refusal or recovery, with the same
//                        texts, exit code, reads and file sizes
//   transcripts/NAME     each plan of random phases is answered as the real server answered it
// For ids NAME is written with underscores for everything but letters and digits. A case that a
// target cannot play, for want of a command line for one, is skipped.
// Errors: a malformed fixture is kInvalid; the target's deviations are in verdicts, in the suite
// compatibility.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/testing/measured/measured_judge.h"
#include "harness/conformance/tasks/run/run.h"

namespace atrest::runner {

struct MeasuredCase {
  scenario::Scenario scenario;
  Measurement measurement;  // what its expectations cannot say
};

// All of ROOT/fixtures, by id.
Result<std::vector<MeasuredCase>> LoadMeasured(env::FileSystem& files, const std::string& root);

// Runs CASES as Run does.
Result<verdict::RunSummary> RunMeasured(const Suite& suite, const std::vector<MeasuredCase>& cases,
                                        RunOptions options, const RunEvents& events,
                                        env::FileSystem& files, env::Clock& clock);

}  // namespace atrest::runner
