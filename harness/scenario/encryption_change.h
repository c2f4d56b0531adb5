// Names the changes of encryption between the starts of a scenario.
// Threads: pure functions.
#pragma once

#include <set>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// For example "a key rotation". It is empty if both have the same key and cipher.
std::string ChangeOfEncryption(const Settings& before, const Settings& after);
std::set<std::string> ChangesOfEncryption(const Scenario& scenario);
bool UsesKey(const Scenario& scenario);

}  // namespace atrest::scenario
