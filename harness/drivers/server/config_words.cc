#include "harness/drivers/server/config_words.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace atrest::driver {

std::vector<ConfigWord> ConfigWordsOf(const std::string& text) {
  constexpr std::string_view kPunctuation = " \t\r\n:=,;{}[]";
  std::vector<ConfigWord> words;
  int depth = 0;
  for (size_t at = 0; at < text.size();) {
    const char first = text[at];
    const bool is_in_url = at > 0 && text[at - 1] == ':';
    size_t end = at + 1;
    if (first == '#' || (text.compare(at, 2, "//") == 0 && !is_in_url)) {
      end = text.find('\n', at);
    } else if (first == '"' || first == '\'') {
      while (end < text.size() && text[end] != first)
        end += first == '"' && text[end] == '\\' ? 2U : 1U;
      words.push_back({text.substr(at + 1, end - at - 1), end + 1, depth});
      ++end;
    } else if (!kPunctuation.contains(first)) {
      end = std::min(text.find_first_of(kPunctuation, at), text.size());
      words.push_back({text.substr(at, end - at), end, depth});
    } else if (first == '{' || first == '}') {
      depth += first == '{' ? 1 : -1;
    }
    at = end;
  }
  return words;
}

std::string AsciiLowered(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

}  // namespace atrest::driver
