#include "harness/conformance/execute/shell_text.h"

#include <algorithm>

#include "harness/base/shell_word.h"
#include "reference/base/bytes.h"

namespace atrest::reproduction {

bool IsPrintableAscii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string BashWord(std::string_view text) {
  if (IsPrintableAscii(text)) return report::ShellWord(text);
  std::string word = "$'";
  for (size_t i = 0; i < text.size(); ++i) {
    const std::string_view byte = text.substr(i, 1);
    const bool is_plain = IsPrintableAscii(byte) && byte != "'" && byte != "\\";
    word += is_plain ? std::string(byte) : "\\x" + ToHex(AsBytes(byte));
  }
  return word + "'";
}

std::string WrappedCommand(const std::vector<std::string>& quoted) {
  constexpr size_t kColumnsMax = 92;
  std::string text;
  size_t line_start = 0;
  for (const std::string& word : quoted) {
    if (!text.empty() && text.size() - line_start + word.size() > kColumnsMax) {
      line_start = text.size();
      text += " \\\n   ";
    }
    text += (text.empty() ? "" : " ") + word;
  }
  return text;
}

std::string BashCommand(std::vector<std::string> words) {
  for (std::string& word : words) word = BashWord(word);
  return WrappedCommand(words) + "\n";
}

}  // namespace atrest::reproduction
