// Changes to the files of a stopped store whose effect does not depend on random bytes, so that two
// correct targets meet them alike: no bits of times, and none of sizes where checksums are not
// looked at.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::generate {

// CHANNELS: those of the case. What is named need not exist: that is refused for both targets
// alike.
scenario::Tamper NastyTamper(Random& random, const std::vector<std::string>& channels);

}  // namespace atrest::generate
