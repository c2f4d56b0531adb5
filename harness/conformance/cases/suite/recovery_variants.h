// The transformations that lead a history through other recoveries. Each returns nothing if it does
// not apply. Positions count from 1, and 0 stands for all.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/scenario/scenario.h"

namespace atrest::suite {

// A kill takes the place of the stop at this position among the stops.
std::optional<scenario::Scenario> WithKills(scenario::Scenario history, size_t position);

// The following ones also end with a restart, after which everything is read.

// A restart comes before the step at this position among those that allow one.
std::optional<scenario::Scenario> OnColdStores(scenario::Scenario history, size_t position);
// Everything is read before each restart, or nothing before the last one.
std::optional<scenario::Scenario> WithEarlyReads(scenario::Scenario history);
std::optional<scenario::Scenario> WithoutEarlyReads(scenario::Scenario history);

}  // namespace atrest::suite
