// The changes that reset the options of JetStream steps to their defaults.
// Private to harness/conformance/decide/shrink.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/conformance/decide/shrink/search.h"

namespace atrest::shrink {

// Returns one change for each option that `scenario` uses. It resets the option in all steps.
std::vector<Change> OptionResets(const scenario::Scenario& scenario);

}  // namespace atrest::shrink
