// Judges a recovery from the accidents of accidents.h by what an application gets from it. Each
// function returns at most one disagreement for each stream.
// Threads: values and pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/jetstream/application.h"
#include "harness/conformance/testing/crosscheck/properties.h"
#include "harness/scenario/scenario.h"

namespace atrest::crosscheck {

// What is known of the accidents without the tools.
struct AccidentTruth {
  std::vector<scenario::Step> steps;
  ApplicationView older;  // What an application gets from the copy.
  ApplicationView today;  // What it gets without a recovery.
};

// A merge that lacks a message which an accident has taken must exit with another code than 0, and
// name its stream.
Disagreements JudgeAnnouncements(const AccidentTruth& truth, const Rewritten& report,
                                 const Served& merged);

// Returns the values of `--removal` for those accidents in the `named` streams that look like
// erasures: single deletions, and a purge or a limit that takes part of a queue.
std::vector<std::string> RemovalsToName(const AccidentTruth& truth,
                                        const std::vector<std::string>& named);

// A stream that is `named` must have the messages of both copies, except for newer delete markers
// and a queue's finished jobs. Any other must have those of today. The names are without their
// account.
Disagreements JudgePresence(const AccidentTruth& truth, const std::vector<std::string>& named,
                            const Served& merged);

// Clients must get the keys, objects and unfinished jobs of the streams that are `named`. No other
// stream may change a setting or repeat a finished job, and a healthy one may not change at all.
Disagreements JudgeRecovery(const AccidentTruth& truth, const std::vector<std::string>& named,
                            const ApplicationView& recovered);

// Clients must get all that was purged from kFreshStream, and nothing that was erased.
Disagreements JudgeUndeletion(const AccidentTruth& truth, const ApplicationView& recovered);

}  // namespace atrest::crosscheck
