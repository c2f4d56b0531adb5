// Masks what a server makes up anew in each execution, in its paths and its words.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::verdict {

// Names, counts and sequences stay, because they may be all that says where harm is and how large.
std::string StableText(std::string text);

}  // namespace atrest::verdict
