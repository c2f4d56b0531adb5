// What was expected and what was seen, set apart for people. Oracles say both in one line, since
// lists of known failures hold that line.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::report {

struct Contrast {
  std::string where;     // "step \"all\"", a file and an offset; "" for nowhere in particular
  std::string expected;  // "" where the message tells only what was seen
  std::string seen;
};

Contrast ContrastOf(const std::string& message);

}  // namespace atrest::report
