// Replaces the parts of a file name that differ from run to run with "*", so that a message about
// the file is the same in every run.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::disktruth {

// For a name that is known to be random, as one from mkstemp. Only a first word and an extension
// remain: "spool-x7Kq2b.tmp" becomes "spool-*.tmp".
std::string MaskTemporaryName(const std::string& name);

// For any other name. Long numbers and long jumbles of letters and digits are masked, and with
// ALL_NUMBERS short numbers too, which may be process IDs.
std::string MaskRandomParts(const std::string& name, bool all_numbers);

}  // namespace atrest::disktruth
