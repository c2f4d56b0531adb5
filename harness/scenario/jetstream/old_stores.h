// Turns a JetStream scenario into one on old stores. A starting server loads the blocks within a
// stream's duplicate window, so the closed blocks of a real store stay unloaded, but not those of a
// test store. The rules are in docs/reference/jetstream-scenarios.md#old-stores.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// The member of a scenario file that asks for this.
inline constexpr char kOldStores[] = "old_stores";
inline constexpr char kOnOldStores[] = " (on old stores)";  // The end of the title.
inline constexpr int64_t kShortestWindowMs = 100;           // A server accepts no shorter one.
inline constexpr int64_t kAgeingMs = 150;

// A server that passes `scenario` for the right reasons also passes the result. There is none if no
// stream can be given closed blocks that are older than its duplicate window at some start.
std::optional<Scenario> OnOldStores(Scenario scenario);

}  // namespace atrest::scenario
