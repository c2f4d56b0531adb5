// The limits of the input that several commands read. docs/reference/limits.md states all limits,
// and tests/usage/limits_test.py tries each from both sides.
#pragma once

#include <cstdint>

namespace atrest::limits {

// The JSON library copies and prints by recursion, with a frame for each level.
inline constexpr uint64_t kJsonLevels = 100;
// A name or a value takes up to 100 bytes of memory, however short it is.
inline constexpr uint64_t kJsonItems = 6'000'000;

inline constexpr uint64_t kScenarioBytes = 64 << 20;
inline constexpr uint64_t kListBytes = 16 << 20;
inline constexpr uint64_t kResultsBytes = 256 << 20;
// A target file, a key or a login.
inline constexpr uint64_t kSmallFileBytes = 1 << 20;

}  // namespace atrest::limits
