// Experiments that compare what several fresh targets store for equal payloads (equal_runs.h).
// Errors: none; whatever prevents an experiment makes it inconclusive. Threads: none shared.
#pragma once

#include "harness/conformance/oracles/run/opaque/experiment.h"

namespace atrest::runner {

// Equal payloads or blocks in one store must not have equal ciphertexts. This shows ECB, a fixed
// IV, a repeated nonce and deterministic encryption.
Result<ExperimentResult> CompareEqualPayloads(const ExperimentSetup& setup);

// Two stores with different keys must not hold equal bytes for one payload. This shows a store that
// only encodes or compresses.
Result<ExperimentResult> CompareStoresAcrossKeys(const ExperimentSetup& setup);

}  // namespace atrest::runner
