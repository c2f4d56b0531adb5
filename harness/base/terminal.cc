#include "harness/base/terminal.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

namespace atrest::terminal {
namespace {

constexpr std::string_view kCapitalsAndSpace = "ABCDEFGHIJKLMNOPQRSTUVWXYZ ";
constexpr std::string_view kGoodWords[] = {"COMPLETE", "INTACT", "PASS", "SAFE"};
constexpr std::string_view kDoubtfulWords[] = {"CHECK", "NEEDS CHECKING", "NOTHING", "UNKNOWN"};

std::string_view VariableOrEmpty(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::string_view WithoutPadding(std::string_view text) {
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// Words in capitals are red unless they are known to be better. Others are only bold.
std::string Painted(std::string_view words) {
  const char* colour = words.find_first_not_of(kCapitalsAndSpace) == words.npos ? ";31" : "";
  if (std::ranges::contains(kGoodWords, words)) colour = ";32";
  if (std::ranges::contains(kDoubtfulWords, words)) colour = ";33";
  return std::string("\x1b[1") + colour + "m" + std::string(words) + "\x1b[0m";
}

std::string HighlightedLine(std::string_view line) {
  const bool is_labelled =
      line.size() > kLabelWidth && line[0] >= 'A' && line[0] <= 'Z' && line[kLabelWidth - 1] == ' ';
  if (!is_labelled) return std::string(line);
  const std::string_view label = WithoutPadding(line.substr(0, kLabelWidth));
  std::string text = Painted(label).append(kLabelWidth - label.size(), ' ');
  line.remove_prefix(kLabelWidth);
  if (label == "Answer") {
    const auto verdict = WithoutPadding(line.substr(0, line.find_first_not_of(kCapitalsAndSpace)));
    text += Painted(verdict);
    line.remove_prefix(verdict.size());
  }
  return text.append(line);
}

}  // namespace

size_t ColumnsOf(std::string_view text) {
  return static_cast<size_t>(
      std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
}

std::string Wrap(std::string_view text, size_t at, size_t indent) {
  std::string lines;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    if (!lines.empty()) {
      const bool fits = at + 1 + ColumnsOf(word) <= kLineWidth;
      lines += fits ? " " : "\n" + std::string(indent, ' ');
      at = fits ? at + 1 : indent;
    }
    lines += word;
    at += ColumnsOf(word);
  }
  return lines;
}

bool HasColour(int descriptor) {
  if (!VariableOrEmpty("NO_COLOR").empty()) return false;
  return !VariableOrEmpty("FORCE_COLOR").empty() ||
         (::isatty(descriptor) == 1 && VariableOrEmpty("TERM") != "dumb");
}

std::string Highlighted(std::string_view text) {
  std::string highlighted;
  while (!text.empty()) {
    const size_t length = std::min(text.find('\n'), text.size() - 1) + 1;
    highlighted += HighlightedLine(text.substr(0, length));
    text.remove_prefix(length);
  }
  return highlighted;
}

}  // namespace atrest::terminal
