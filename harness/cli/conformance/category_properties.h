// The properties that test a category of the scorecard, for `fuzz` and `compare`.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"

namespace atrest::cli {

// Replaces the name of each category among `words` by the ids of its properties. If no word matches
// anything, it suggests the nearest and has no result. If only some do, it throws CommandError.
std::optional<std::vector<std::string>> PropertyPatternsOf(const std::vector<std::string>& words,
                                                           const suite::Suite& suite);

// Prints the properties that the words select, or all if there are no words.
ExitCode ListProperties(const std::vector<std::string>& words, const std::string& root);

}  // namespace atrest::cli
