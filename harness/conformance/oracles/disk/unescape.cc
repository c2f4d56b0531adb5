#include "harness/conformance/oracles/disk/unescape.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace atrest::disktruth {
namespace {

constexpr uint32_t kCodePointMax = 0x10FFFF;

std::optional<uint32_t> Number(ByteView digits, uint32_t base) {
  uint32_t value = 0;
  for (const uint8_t digit : digits) {
    uint32_t of = base;
    if (digit >= '0' && digit <= '9') of = digit - '0';
    if (digit >= 'a' && digit <= 'f') of = digit - 'a' + 10;
    if (digit >= 'A' && digit <= 'F') of = digit - 'A' + 10;
    if (of >= base || value > kCodePointMax) return std::nullopt;
    value = value * base + of;
  }
  return digits.empty() ? std::nullopt : std::optional(value);
}

void AppendUtf8(uint32_t code, Bytes& out) {
  const auto rest = [&](unsigned shift) {
    out.push_back(static_cast<uint8_t>(0x80 | (code >> shift & 0x3F)));
  };
  if (code < 0x80) return out.push_back(static_cast<uint8_t>(code));
  if (code < 0x800) {
    out.push_back(static_cast<uint8_t>(0xC0 | code >> 6));
  } else if (code < 0x10000) {
    out.push_back(static_cast<uint8_t>(0xE0 | code >> 12));
    rest(6);
  } else {
    out.push_back(static_cast<uint8_t>(0xF0 | (code >> 18 & 7)));
    rest(12);
    rest(6);
  }
  rest(0);
}

// Each of these adds what the escape at the start of TEXT stands for, and returns its length; 0 if
// there is none.

size_t Hexadecimal(ByteView text, size_t before, size_t digits, Bytes& out) {
  if (text.size() < before + digits) return 0;
  const auto code = Number(text.subspan(before, digits), 16);
  if (!code) return 0;
  if (digits == 2) {
    out.push_back(static_cast<uint8_t>(*code));
  } else {
    AppendUtf8(*code, out);
  }
  return before + digits;
}

// "\uD83D\uDE00" is one character.
size_t Unicode(ByteView text, Bytes& out) {
  constexpr size_t kOne = 6;
  if (text.size() < kOne) return 0;
  const auto high = Number(text.subspan(2, 4), 16);
  if (high && *high >> 10 == 0xD800 >> 10 && text.size() >= 2 * kOne && text[kOne] == '\\' &&
      text[kOne + 1] == 'u') {
    const auto low = Number(text.subspan(kOne + 2, 4), 16);
    if (low && *low >> 10 == 0xDC00 >> 10) {
      AppendUtf8(0x10000 + ((*high & 0x3FF) << 10 | (*low & 0x3FF)), out);
      return 2 * kOne;
    }
  }
  return Hexadecimal(text, 2, 4, out);
}

size_t Backslash(ByteView text, Bytes& out) {
  static constexpr std::string_view kLetters = "nrtbfave\"'\\/";
  static constexpr std::string_view kMeanings = "\n\r\t\b\f\a\v\x1b\"'\\/";
  if (text.size() < 2) return 0;
  const char kind = static_cast<char>(text[1]);
  if (kind == 'u') return Unicode(text, out);
  if (kind == 'x') return Hexadecimal(text, 2, 2, out);
  const size_t letter = kLetters.find(kind);
  if (letter != std::string_view::npos) {
    out.push_back(static_cast<uint8_t>(kMeanings[letter]));
    return 2;
  }
  const auto octal = text.size() < 4 ? std::nullopt : Number(text.subspan(1, 3), 8);
  if (!octal || *octal > UINT8_MAX) return 0;
  out.push_back(static_cast<uint8_t>(*octal));
  return 4;
}

size_t Entity(ByteView text, Bytes& out) {
  constexpr size_t kEntityMax = 10;
  const std::string_view seen = AsText(text.first(std::min(text.size(), kEntityMax)));
  const size_t end = seen.find(';');
  if (end == std::string_view::npos || end < 3) return 0;
  const std::string_view name = seen.substr(1, end - 1);
  if (name[0] == '#') {
    const bool hex = name[1] == 'x' || name[1] == 'X';
    const auto code = Number(text.subspan(hex ? 3 : 2, end - (hex ? 3 : 2)), hex ? 16 : 10);
    if (!code || *code > kCodePointMax) return 0;
    AppendUtf8(*code, out);
    return end + 1;
  }
  static constexpr std::array<std::pair<std::string_view, char>, 5> kNamed = {
      {{"amp", '&'}, {"lt", '<'}, {"gt", '>'}, {"quot", '"'}, {"apos", '\''}}};
  for (const auto& [known, letter] : kNamed) {
    if (name != known) continue;
    out.push_back(static_cast<uint8_t>(letter));
    return end + 1;
  }
  return 0;
}

// The end of a line, with what indents the next.
size_t Break(ByteView text) {
  size_t size = 1;
  while (size < text.size() && (text[size] == '\n' || text[size] == ' ' || text[size] == '\t')) {
    ++size;
  }
  return size;
}

size_t Escape(ByteView text, Bytes& out) {
  switch (text[0]) {
    case '\\':
      return Backslash(text, out);
    case '%':
      return Hexadecimal(text, 1, 2, out);
    case '&':
      return Entity(text, out);
    case '\r':
    case '\n':
      return Break(text);
    default:  // a quote that is doubled
      if (text.size() < 2 || text[1] != text[0]) return 0;
      out.push_back(text[0]);
      return 2;
  }
}

constexpr std::array<bool, 256> kBegins = [] {
  std::array<bool, 256> begins = {};
  for (const char letter : {'\\', '%', '&', '\r', '\n', '\'', '"'}) {
    begins[static_cast<uint8_t>(letter)] = true;
  }
  return begins;
}();

}  // namespace

size_t Unescaped::OffsetOf(size_t at) const {
  const auto behind = std::ranges::upper_bound(places, at, {}, &std::pair<size_t, size_t>::first);
  if (behind == places.begin()) return at;
  const auto& [here, there] = *std::prev(behind);
  return there + (at - here);
}

Unescaped Unescape(ByteView text) {
  Unescaped result;
  result.bytes.reserve(text.size());
  size_t from = 0;  // what is not copied yet
  for (size_t at = 0; at < text.size();) {
    if (!kBegins[text[at]]) {
      ++at;
      continue;
    }
    const auto copy = text.subspan(from, at - from);
    result.bytes.insert(result.bytes.end(), copy.begin(), copy.end());
    const size_t size = Escape(text.subspan(at), result.bytes);
    from = at;
    at += std::max<size_t>(size, 1);
    if (size == 0) continue;
    from = at;
    result.places.emplace_back(result.bytes.size(), at);
  }
  const auto copy = text.subspan(from);
  result.bytes.insert(result.bytes.end(), copy.begin(), copy.end());
  return result;
}

}  // namespace atrest::disktruth
