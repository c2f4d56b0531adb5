// Quotes text for a command line that is suggested to the user.
// Threads: a pure function.
#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace atrest::report {

// Returns TEXT in a form that a POSIX shell reads as exactly one word.
inline std::string ShellWord(std::string_view text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("/._-+=,:@%").contains(static_cast<char>(c));
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return word + "'";
}

}  // namespace atrest::report
