// The cipher names "own:1", "own:2" and so on, by which a scenario selects among the ciphers that
// an adapter names in its answer to `hello`.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/utf8.h"

namespace atrest::scenario {

// The scenarios that switch through all ciphers name so many.
inline constexpr size_t kOwnCiphersMax = 8;

inline std::string OwnCipherAt(size_t index) { return "own:" + std::to_string(index + 1); }

// The position that `name` stands for, counted from 0. It is empty for any other name.
inline std::optional<size_t> OwnCipherIndex(std::string_view name) {
  constexpr std::string_view kPrefix = "own:";
  if (!name.starts_with(kPrefix)) return std::nullopt;
  size_t number = 0;
  const char* const end = name.data() + name.size();
  const bool is_number = std::from_chars(name.data() + kPrefix.size(), end, number).ptr == end;
  return is_number && number > 0 ? std::optional(number - 1) : std::nullopt;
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

// Whether `name` is a cipher of NATS that is not among those which an adapter has named.
inline bool IsForeignCipher(const std::vector<std::string>& ciphers, const std::string& name) {
  return !ciphers.empty() && (name == "AES" || name == "CHACHA") && !SelectedCipher(ciphers, name);
}

// Replaces each "own:N" in `text` by the cipher that it selects.
inline std::string WithOwnCipherNames(std::string text, const std::vector<std::string>& ciphers) {
  for (size_t at = text.find("own:"); at != std::string::npos && !ciphers.empty();
       at = text.find("own:", at)) {
    const size_t end = text.find_first_not_of("0123456789", text.find(':', at) + 1);
    const std::string word = text.substr(at, end - at);
    const std::string name = SelectedCipher(ciphers, word).value_or(word);
    text.replace(at, word.size(), name);
    at += name.size();
  }
  return text;
}

}  // namespace atrest::scenario
