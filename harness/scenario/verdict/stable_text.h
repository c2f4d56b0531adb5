// Masks what a server makes up anew in each execution, in the descriptions that quote it.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::verdict {

// Names, counts and sequences stay, because they may be all that says where harm is and how large.
// With `has_offsets`, the number after "at" is masked too.
std::string StableText(std::string text, bool has_offsets = false);

}  // namespace atrest::verdict
