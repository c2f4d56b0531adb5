// The documented ways to run a server: its modes, and the sources of its key. One table in
// ways_to_run.cc derives a variant for each. A way changes how the server is started, but not what
// it owes, so the oracles judge the variant as they judge its original.
// docs/reference/ways-to-run.md describes each way.
// Threads: pure functions.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::suite {

enum class WayKind { kMode, kKeySource };

inline constexpr std::string_view kModeMark = "+mode";
inline constexpr std::string_view kKeyMark = "+key";

// The name and the bytes of the key that a way adds for another source to override.
inline constexpr std::pair kOverriddenKey = {"overridden", "a key that the variable overrides"};

// The mark of each way, such as "+mode.standby".
std::vector<std::string> MarksOfWays();

// A variant for each way of this kind that suits the scenario, with its mark after its id. Its
// needs say what a target must be able to do.
std::vector<scenario::Scenario> InEachWay(const scenario::Scenario& original, WayKind kind);

// Applies the way with this mark, as far as it suits the scenario.
void PutInWay(const std::string& mark, scenario::Scenario& scenario);

// The scenario with a mode, a source or both, among those that the capabilities allow. It is
// unchanged if none suits it.
scenario::Scenario InRandomWay(scenario::Scenario scenario,
                               const std::set<std::string>& capabilities, Random& random);

}  // namespace atrest::suite
