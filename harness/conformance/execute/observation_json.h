// What a driver saw in a step, as JSON: what a kept run holds of it. What the harness
// itself looked up on disk is left out, since its files are kept.
// Threads: pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "harness/scenario/verdict/observation.h"

namespace atrest::runner {

nlohmann::json ToJson(const verdict::Observation& seen);

// Any bytes: a string where they are UTF-8, else {"hex": "00ff"}.
nlohmann::json BytesToJson(const std::string& bytes);

}  // namespace atrest::runner
