#include "harness/conformance/report/console_text.h"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "harness/base/terminal.h"

namespace atrest::report {
namespace {

using terminal::ColumnsOf;

constexpr const char* kCodes[] = {"31", "33", "32", "1", "2"};
constexpr double kSecondsInMinute = 60;

}  // namespace

std::string Painted(const std::string& text, Colour colour, bool is_on) {
  if (!is_on) return text;
  return std::string("\x1b[") + kCodes[static_cast<size_t>(colour)] + "m" + text + "\x1b[0m";
}

std::string Paragraph(const std::string& head, const std::string& text, size_t indent,
                      size_t width) {
  std::string lines = head;
  if (width <= indent || indent + ColumnsOf(text) <= width) return lines + text + '\n';
  const std::string next = '\n' + std::string(indent, ' ');
  std::istringstream words(text);
  size_t column = indent;
  for (std::string word; words >> word;) {
    const size_t columns = ColumnsOf(word);
    if (column > indent && column + 1 + columns > width) {
      lines += next;
      column = indent;
    }
    if (column > indent) {
      lines += ' ';
      ++column;
    }
    for (const char c : word) {
      const bool begins = (static_cast<unsigned char>(c) & 0xC0) != 0x80;
      if (begins && column == width) {  // a word that is longer than a line
        lines += next;
        column = indent;
      }
      column += begins ? 1 : 0;
      lines += c;
    }
  }
  return lines + '\n';
}

std::string Shortened(const std::string& text, size_t columns) {
  if (ColumnsOf(text) <= columns) return text;
  size_t end = 0;
  for (size_t seen = 0; end < text.size(); ++end) {
    if ((static_cast<unsigned char>(text[end]) & 0xC0) != 0x80 && seen++ == columns) break;
  }
  return text.substr(0, end) + "...";
}

std::string DurationText(double seconds) {
  const bool is_long = seconds >= 2 * kSecondsInMinute;
  const double count = std::ceil(is_long ? seconds / kSecondsInMinute : seconds);
  return std::to_string(static_cast<long>(std::max(count, 1.0))) + (is_long ? " min" : " s");
}

}  // namespace atrest::report
