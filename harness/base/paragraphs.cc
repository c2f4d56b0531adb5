#include "harness/base/paragraphs.h"

#include <algorithm>

namespace atrest::diagnosis {
namespace {

constexpr size_t kWidth = 80;
constexpr size_t kIndent = 10;

// Columns, a character each; continuation bytes of UTF-8 take none.
size_t Columns(const std::string& text) {
  return static_cast<size_t>(
      std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
}

}  // namespace

std::string Paragraphs::Margin(const std::string& label) {
  std::string margin = label == last_label_ ? "" : label;
  last_label_ = label;
  margin.resize(kIndent, ' ');
  return margin;
}

void Paragraphs::AddLine(const std::string& label, const std::string& line) {
  text_ += Margin(label) + line + "\n";
}

void Paragraphs::Add(const std::string& label, const std::string& text) {
  const size_t margin = std::min(text.find_first_not_of(' '), text.size());
  std::string line;
  for (size_t at = margin; at < text.size();) {
    const size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    at = end + 1;
    if (!line.empty() && kIndent + margin + Columns(line) + 1 + Columns(word) > kWidth) {
      AddLine(label, text.substr(0, margin) + line);
      line.clear();
    }
    line += (line.empty() ? "" : " ") + word;
  }
  AddLine(label, text.substr(0, margin) + line);
}

}  // namespace atrest::diagnosis
