// Finds a plaintext copy that a store with an opaque format has left behind when it was encrypted.
//
// A store need not convert its old messages, so finding one in plaintext proves nothing. The check
// therefore spoils that plaintext in a copy of the store, and starts a new target on the copy. If
// the message is still delivered intact, the store has converted it and the plaintext is left over.
// Errors: a Status if the harness cannot act. Threads: none shared.
#pragma once

#include "harness/conformance/oracles/run/opaque/experiment.h"

namespace atrest::runner {

inline constexpr char kPlaintextCopy[] = "H-plaintext-copy";

// It concerns the scenarios that are about enabling encryption and leave the target stopped.
Result<ExperimentResult> FindPlaintextCopy(const ExperimentSetup& setup);

}  // namespace atrest::runner
