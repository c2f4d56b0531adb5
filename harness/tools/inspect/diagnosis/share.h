// How many of how many, in words.
// Threads: a pure function.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/text_parts.h"

namespace atrest::diagnosis {

// "all 19 messages", "3 of 19 messages", "none of the 19 messages"
inline std::string Share(uint64_t part, uint64_t whole, const std::string& one,
                         const std::string& many) {
  if (part == whole && whole == 1) return "the only " + one;
  if (part == whole) return "all " + std::to_string(whole) + " " + many;
  if (part == 0 && whole > 1) return "none of the " + Counted(whole, one, many);
  return std::to_string(part) + " of " + Counted(whole, one, many);
}

}  // namespace atrest::diagnosis
