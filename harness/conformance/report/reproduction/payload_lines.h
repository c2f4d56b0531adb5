// Shows payloads in a report, so that a reader can repeat its steps by hand.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/execute/transcript.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::reproduction {

// The payloads of a step that publishes only a few, such as `: "one", "\x01two"`. It is empty for
// any other step.
std::string PayloadsOfStep(const Exchange& exchange);

// A line for each of the first messages that the finding names, with its payload.
std::vector<std::string> NamedPayloads(const Transcript& transcript,
                                       const verdict::Finding& finding);

}  // namespace atrest::reproduction
