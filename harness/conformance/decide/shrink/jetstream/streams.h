// Finds the stream on which each step of a JetStream scenario acts, and removes messages from a
// scenario in such a way that later steps still name the same messages.
// Private to harness/conformance/decide/shrink.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::shrink {

// Returns "ACCOUNT STREAM" for each step, or "" if it acts on no stream. The steps of MQTT count as
// acting on one stream per account.
std::vector<std::string> StreamsOfSteps(const scenario::Scenario& scenario);

// Removes the payloads from `begin` to before `end` of step `at`, if it is a publish. Later steps
// on the stream no longer name these messages, and name the following ones by their new sequences.
void DropPayloads(scenario::Scenario& scenario, size_t at, size_t begin, size_t end);

// Whether the step publishes so many payloads, or such long ones, that they are only reduced as a
// series, by their count and their size.
bool IsBulk(const scenario::Publish& publish);

}  // namespace atrest::shrink
