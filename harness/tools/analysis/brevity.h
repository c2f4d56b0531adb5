// Keeps the text of a report near one screen, however many streams a store has. --verbose and the
// JSON have the rest. Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

// A longer list of streams or consumers shows only those with findings, and at most this many.
inline constexpr size_t kBriefRowsMax = 6;

// Returns the names of the streams that a brief report lists.
std::set<std::string> StreamsToList(const Analysis& analysis);

// The sentence that stands for COUNT things that a brief report leaves out.
std::string UnlistedText(size_t count, const std::string& noun);

// Shortens each long list of numbers and ranges in TEXT, such as "2, 7 to 9, 12".
std::string WithShortLists(const std::string& text);

}  // namespace atrest::analysis
