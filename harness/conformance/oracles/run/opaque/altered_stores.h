// Experiments that start a fresh target on altered files (alterations.h) and read its messages.
// Errors: none; whatever prevents an experiment makes it inconclusive. Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/oracles/run/opaque/experiment.h"
#include "harness/conformance/oracles/run/opaque/trial_target.h"

namespace atrest::runner {

// No mixture of two stores may deliver the messages of one under the key of the other. This shows a
// constant key or a readable data key behind a key check.
Result<ExperimentResult> ExchangeFiles(const ExperimentSetup& setup);

// After a key rotation, the old key must not open a new message with the help of a leftover file.
Result<ExperimentResult> TryOldKeyOnLeftovers(const ExperimentSetup& setup);

// Damages one file at a time, so that the refusal of one cannot hide an altered message in another.
Result<ExperimentResult> DamageEachFile(const ExperimentSetup& setup);

// What is wrong with the answer from a damaged store, if anything. A message may be missing without
// a report only if it is the last one, or unless `must_report`.
std::vector<verdict::Finding> JudgeDamagedAnswer(const TrialAnswer& answer, const Served& intact,
                                                 bool must_report, const std::string& place,
                                                 const scenario::Scenario& scenario,
                                                 const std::string& channel);

}  // namespace atrest::runner
