// The cipher names "own:1", "own:2" and so on, by which a scenario selects among the ciphers that
// an adapter names in its answer to `hello`.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/utf8.h"

namespace atrest::scenario {

inline constexpr size_t kOwnCiphersMax = 8;

// The position that `name` stands for, counted from 0. It is empty for any other name.
inline std::optional<size_t> OwnCipherIndex(std::string_view name) {
  constexpr std::string_view kPrefix = "own:";
  if (name.size() != kPrefix.size() + 1 || !name.starts_with(kPrefix)) return std::nullopt;
  const auto index = static_cast<size_t>(name.back() - '1');
  return index < kOwnCiphersMax ? std::optional(index) : std::nullopt;
}

// Which of `ciphers` a start selects by `name`, if any. Positions wrap around at the end of the
// list, and an empty name selects the default. REQUIRES: `ciphers` is not empty.
inline std::optional<std::string> SelectedCipher(const std::vector<std::string>& ciphers,
                                                 const std::string& name) {
  if (name.empty()) return ciphers.front();
  if (const auto index = OwnCipherIndex(name)) return ciphers[*index % ciphers.size()];
  const auto found = std::ranges::find_if(
      ciphers, [&](const std::string& each) { return ToLower(each) == ToLower(name); });
  return found == ciphers.end() ? std::nullopt : std::optional(*found);
}

}  // namespace atrest::scenario
