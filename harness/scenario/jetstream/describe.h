// One line of text for each JetStream step, for traces and reports. It never contains a key.
// Private to harness/scenario.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/jetstream/steps.h"

namespace atrest::scenario {

std::string DescribeJetstream(const JetstreamStep& step);

}  // namespace atrest::scenario
