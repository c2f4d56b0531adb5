// Histories of a NATS Streaming server for the store tools. Each joins the scenarios of several
// properties of `atrest fuzz` under one key, so that the store has durable subscriptions, limits
// and slices at once.
// Threads: a pure function of the generator of random numbers.
#pragma once

#include <cstddef>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

// The history has about `steps` steps, and ends with a stop or a kill.
scenario::Scenario StanHistory(Random& random, size_t steps);

}  // namespace atrest::crosscheck
