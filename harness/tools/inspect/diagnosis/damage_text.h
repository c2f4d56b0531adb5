// What is wrong with the files of a store, in plain words: a line for each file and kind of damage,
// what is missing, and nonces that were used twice.
// Not for single records: inspect::PrintText lists each.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/keys/store_summary.h"

namespace atrest::diagnosis {

// "None found." where nothing is wrong.
std::vector<std::string> DamageLines(const StoreSummary& summary);

// What a store is without FILE, for somebody who is to take it away: " (an index: ...)".
std::string WithoutIt(const std::string& file);

// FILE as it is, in quotes where it holds anything but plain characters.
std::string PrintableFile(const std::string& file);

}  // namespace atrest::diagnosis
