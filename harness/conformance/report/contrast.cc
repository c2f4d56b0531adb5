#include "harness/conformance/report/contrast.h"

#include <string_view>

namespace atrest::report {
namespace {

constexpr std::string_view kExpected = ": expected ";
constexpr std::string_view kSeen = ", seen ";
constexpr std::string_view kBut = ", but ";
constexpr std::string_view kStep = "step \"";
constexpr std::string_view kStepEnd = "\": ";

// The first PART of TEXT from AT on that stands in no quoted text.
size_t Find(const std::string& text, std::string_view part, size_t at) {
  bool is_quoted = false;
  for (; at + part.size() <= text.size(); ++at) {
    if (!is_quoted && text.compare(at, part.size(), part) == 0) return at;
    if (text[at] == '\\') {
      ++at;
    } else if (text[at] == '"') {
      is_quoted = !is_quoted;
    }
  }
  return std::string::npos;
}

bool EndsWith(std::string& text, std::string_view end) {
  if (!text.ends_with(end)) return false;
  text.erase(text.size() - end.size());
  return true;
}

// "A is expected, but B" and "A must be so, but B".
bool SplitAtBut(const std::string& text, Contrast& contrast) {
  const size_t but = Find(text, kBut, 0);
  if (but == std::string::npos) return false;
  std::string expected = text.substr(0, but);
  const bool is_plain = EndsWith(expected, " is expected") || EndsWith(expected, " are expected");
  if (!is_plain && Find(expected, " must ", 0) == std::string::npos) return false;
  contrast.expected = expected;
  contrast.seen = (is_plain ? "" : "it ") + text.substr(but + kBut.size());
  return true;
}

}  // namespace

Contrast ContrastOf(const std::string& message) {
  Contrast contrast;
  std::string text = message;
  if (text.starts_with(kStep)) {
    const size_t end = text.find(kStepEnd);
    if (end != std::string::npos) {
      contrast.where = text.substr(0, end + 1);
      text.erase(0, end + kStepEnd.size());
    }
  }
  const size_t expected = Find(text, kExpected, 0);
  const size_t seen =
      expected == std::string::npos ? expected : Find(text, kSeen, expected + kExpected.size());
  if (seen != std::string::npos) {
    contrast.where += (contrast.where.empty() ? "" : ", ") + text.substr(0, expected);
    contrast.expected =
        text.substr(expected + kExpected.size(), seen - expected - kExpected.size());
    contrast.seen = text.substr(seen + kSeen.size());
  } else if (!SplitAtBut(text, contrast)) {
    contrast.seen = text;
  }
  return contrast;
}

}  // namespace atrest::report
