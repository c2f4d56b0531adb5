// The starts of a round (round.h): its changes of encryption, and the way in which the server runs.
// Threads: pure functions.
#pragma once

#include <cstdint>

#include "harness/conformance/cases/random/properties.h"
#include "harness/scenario/scenario.h"

namespace atrest::compare {

// A scenario with `count` starts, each followed by the steps that belong to it, and with their keys
// and needs. If it `is_plain`, the starts have only keys and ciphers. A target that lacks another
// setting shows that at the first start.
scenario::Scenario StartsOfRound(uint64_t seed, uint64_t count,
                                 const generate::GenerateOptions& options, bool is_plain);

}  // namespace atrest::compare
