// Experiments that start a fresh target on altered files (alterations.h) and read its messages.
// Errors: none; whatever prevents an experiment makes it inconclusive. Threads: none shared.
#pragma once

#include "harness/conformance/runner/own_format/experiment.h"

namespace atrest::runner {

// No mixture of two stores may deliver the messages of one under the key of the other. This shows a
// constant key or a readable data key behind a key check.
Result<ExperimentResult> ExchangeFiles(const ExperimentSetup& setup);

// After a key rotation, the old key must not open a new message with the help of a leftover file.
Result<ExperimentResult> TryOldKeyOnLeftovers(const ExperimentSetup& setup);

// Damages one file at a time, so that the refusal of one cannot hide an altered message in another.
Result<ExperimentResult> DamageEachFile(const ExperimentSetup& setup);

}  // namespace atrest::runner
