// Patterns of ids and messages: '*' stands for any characters, '?' for one.
// Threads: pure functions.
#pragma once

#include <string_view>

namespace atrest::suite {

bool MatchesGlob(std::string_view pattern, std::string_view text);

inline bool HasWildcard(std::string_view pattern) {
  return pattern.find_first_of("*?") != std::string_view::npos;
}

}  // namespace atrest::suite
