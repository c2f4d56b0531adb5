// Starts a secured target once and logs in, so that a mistake in its settings ends a command before
// the first scenario. It leaves no thread behind, so workers can be forked afterwards.
// Errors: refusals as in harness/drivers/client/access.h.
// Threads: one.
#pragma once

#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

// Does nothing for a target that is not secured, or that runs only as a cluster.
Status CheckSecuredStart(TargetFile target);

}  // namespace atrest::driver
