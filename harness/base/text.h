// Joins lists of words, and puts a number in front of a noun.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace atrest {

// Joins a range of strings: "a, b, c".
template <typename Words>
std::string Join(const Words& words, std::string_view separator = ", ") {
  std::string text;
  std::string_view before;
  for (const auto& word : words) {
    text.append(before).append(word);
    before = separator;
  }
  return text;
}

// "1 entry" or "2 entries". Without MANY, the plural is ONE followed by an "s".
std::string Counted(uint64_t count, std::string_view one, std::string_view many = {});

}  // namespace atrest
