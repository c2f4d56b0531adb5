// Words the messages of a stream that are lost or in doubt. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/tools/common/ranges_text.h"

namespace atrest::rescue {

// Returns one clause for each of the DOUBTS about messages that the output keeps. CONFIGURATION is
// that of their stream.
std::vector<std::string> KeptWarnings(const stores::jetstream::Doubts& doubts,
                                      const std::string& configuration);

}  // namespace atrest::rescue
