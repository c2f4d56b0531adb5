// A check of the server's state sends requests that no step of the scenario names. This puts those
// that show one finding into a transcript, so that a script sends them too.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>

#include "harness/conformance/execute/transcript.h"
#include "harness/scenario/verdict/impact.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::reproduction {

// The reading of the impact's stream that came with the step; null if there is none.
const verdict::StreamReading* ReadingIn(const Exchange& step, const verdict::Impact& impact);

// Ends the transcript with the requests that show what was found in the step at `position`.
// Returns false, and changes nothing, if a script cannot compare the answers to any.
bool EndWithInquiry(size_t position, const verdict::Impact& impact, const std::string& symptom,
                    Transcript& transcript);

}  // namespace atrest::reproduction
