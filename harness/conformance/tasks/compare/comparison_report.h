// What a comparison has found, for people and as JSON.
// Threads: pure functions.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <ostream>
#include <string>

#include "harness/conformance/tasks/compare/comparison.h"

namespace atrest::compare {

// Returns the command that shows the difference again.
using RepeatCommand = std::function<std::string(const Divergence&)>;

// What differs, in one sentence without a full stop.
std::string SummaryOf(const Divergence& divergence, bool has_baseline);
// The lines that tell of a failure as soon as it is known.
std::string NewsOf(const Divergence& divergence, bool has_baseline, const RepeatCommand& repeat);

// Each difference that fails the run, and each improvement, in full; then the notices.
void PrintDifferences(const Comparison& comparison, const Plan& plan, const RepeatCommand& repeat,
                      std::ostream& out);

// For example "40 operation sequences, 98% of 5310 answers compared".
std::string ShareText(const Comparison& comparison);

nlohmann::ordered_json JsonOf(const Comparison& comparison, const RepeatCommand& repeat);

}  // namespace atrest::compare
