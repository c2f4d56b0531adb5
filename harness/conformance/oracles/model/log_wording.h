// Recognises a server that has other words for one error. It differs in every scenario that looks
// at that error, each time with other names and numbers, and a reader wants to be told once.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::oracle {

// The words in which two lines of a server's log differ, without names, numbers and the cause that
// both end with. The result is empty if one line has no words of its own.
std::string WordingDifference(const std::string& expected, const std::string& seen);

}  // namespace atrest::oracle
