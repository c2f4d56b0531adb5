#include "harness/base/printable.h"

#include <cstdint>
#include <string_view>

#include "reference/base/utf8.h"

namespace atrest::report {
namespace {

void AppendEscaped(uint8_t byte, std::string& to) {
  constexpr char kDigits[] = "0123456789abcdef";
  to += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 15]};
}

// Of two or more bytes: what terminals take for control characters (U+0080 to U+009F), and what XML
// 1.0 forbids though it is text (U+FFFE, U+FFFF). The bidirectional controls (U+202A to U+202E and
// U+2066 to U+2069) would reorder the rest of a line.
bool IsUnprintable(std::string_view character) {
  if (character.size() == 2) return character[0] == '\xC2' && character[1] < '\xA0';
  if (character >= "\xE2\x80\xAA" && character <= "\xE2\x80\xAE") return true;
  if (character >= "\xE2\x81\xA6" && character <= "\xE2\x81\xA9") return true;
  return character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF";
}

}  // namespace

std::string Printable(const std::string& text, bool keep_lines) {
  std::string clean;
  for (size_t at = 0; at < text.size();) {
    const auto byte = static_cast<uint8_t>(text[at]);
    const size_t length = Utf8Length(std::string_view(text).substr(at));
    const bool control = byte < ' ' || byte == 0x7F;
    if (length == 0 || (control && !(keep_lines && byte == '\n'))) {
      AppendEscaped(byte, clean);
      ++at;
    } else if (IsUnprintable(std::string_view(text).substr(at, length))) {
      for (size_t i = 0; i < length; ++i) AppendEscaped(static_cast<uint8_t>(text[at + i]), clean);
      at += length;
    } else {
      clean.append(text, at, length);
      at += length;
    }
  }
  return clean;
}

}  // namespace atrest::report
