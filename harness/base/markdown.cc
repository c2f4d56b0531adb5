#include "harness/base/markdown.h"

#include <cctype>
#include <string_view>

#include "harness/base/printable.h"

namespace atrest::report {

std::string EscapedMarkdown(const std::string& text) {
  constexpr std::string_view kSpecial = "\\`*_[]<>&#|~$@";
  std::string escaped;
  for (const char c : Printable(text)) {
    // An underscore within a word cannot begin an emphasis.
    const bool is_in_word = c == '_' && !escaped.empty() &&
                            std::isalnum(static_cast<unsigned char>(escaped.back())) != 0;
    if (kSpecial.contains(c) && !is_in_word) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

}  // namespace atrest::report
