// Simplifies the steps in which clients overlap.
// Private to harness/conformance/decide/shrink.
// Threads: one.
#pragma once

#include "harness/conformance/decide/shrink/search.h"

namespace atrest::shrink {

// An overlap becomes plain publishes if the failure does not need it. Otherwise it loses its kill,
// and as many of its clients and messages as possible.
void SimplifyOverlaps(Search& search);

}  // namespace atrest::shrink
