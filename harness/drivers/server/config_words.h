// Splits the text of a NATS configuration into names and values. Scenarios also give servers
// malformed files, so any text is accepted.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

namespace atrest::driver {

struct ConfigWord {
  std::string text;  // Without its quotes, but with its escapes.
  size_t end = 0;    // The position after the word.
  int depth = 0;     // The number of braces that are open.
};

// Comments and punctuation are left out.
std::vector<ConfigWord> ConfigWordsOf(const std::string& text);

std::string AsciiLowered(std::string text);

}  // namespace atrest::driver
