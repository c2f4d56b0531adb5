// What the failure of a scenario's own expectation has cost, where the model has no objection.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/conformance/oracles/model/jetstream/model.h"

namespace atrest::judge {

// The model must have followed the step. The result is empty if the failure is not about data.
std::vector<verdict::Impact> ExpectedImpacts(const oracle::JetstreamModel& model,
                                             const scenario::Scenario& scenario, size_t step,
                                             const scenario::Expectation& expectation,
                                             const verdict::Outcome& outcome);

}  // namespace atrest::judge
