// Finds a file of messages that a cluster guards without the store's key: with a strong checksum,
// or under a constant key. No client reads such a file, so only a start can show its protection:
// it objects to each change in the file, but accepts the whole file of a store with another key.
// Errors and threads: as in trial_target.h.
#pragma once

#include <string>

#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/conformance/oracles/run/opaque/trial_target.h"

namespace atrest::runner {

// `target` has written `own` by `plan`. Returns the path below a node's directory, or "" for none.
Result<std::string> FindKeylessFile(const StoreImage& own, const StoreImage& foreign,
                                    const TrialPlan& plan, TrialTarget& target);

}  // namespace atrest::runner
