// Says what one change of a tamper step does, so that a reader can repeat it by hand.
// Threads: a pure function.
#pragma once

#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// For example "truncate msgs/1.blk by 3 bytes".
std::string DescribeTampering(const TamperOperation& operation);

}  // namespace atrest::scenario
