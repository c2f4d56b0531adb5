#include "reference/base/bytes.h"

#include <algorithm>

namespace atrest {
namespace {

constexpr char kDigits[] = "0123456789abcdef";

std::optional<uint8_t> Digit(char c) {
  if (c >= '0' && c <= '9') return static_cast<uint8_t>(c - '0');
  if (c >= 'a' && c <= 'f') return static_cast<uint8_t>(c - 'a' + 10);
  if (c >= 'A' && c <= 'F') return static_cast<uint8_t>(c - 'A' + 10);
  return std::nullopt;
}

}  // namespace

Bytes ToBytes(std::string_view text) {
  const ByteView bytes = AsBytes(text);  // chars would be converted one by one
  return Bytes(bytes.begin(), bytes.end());
}

bool Equal(ByteView a, ByteView b) { return std::ranges::equal(a, b); }

[[gnu::flatten]] void Append(Bytes& to, ByteView from) {
  if (to.capacity() - to.size() >= from.size()) {
    to.insert(to.end(), from.begin(), from.end());
    return;
  }
  // If `insert` has to grow the vector, it moves the old bytes one at a time.
  Bytes grown;
  grown.reserve(to.size() + std::max(to.size(), from.size()));
  grown.insert(grown.end(), to.begin(), to.end());
  grown.insert(grown.end(), from.begin(), from.end());
  to = std::move(grown);
}

std::string ToHex(ByteView bytes) {
  std::string text(bytes.size() * 2, '0');
  for (size_t i = 0; i < bytes.size(); ++i) {
    text[2 * i] = kDigits[bytes[i] >> 4];
    text[2 * i + 1] = kDigits[bytes[i] & 15];
  }
  return text;
}

std::optional<Bytes> FromHex(std::string_view text) {
  if (text.size() % 2 != 0) return std::nullopt;
  Bytes bytes;
  bytes.reserve(text.size() / 2);
  for (size_t i = 0; i < text.size(); i += 2) {
    const auto high = Digit(text[i]);
    const auto low = Digit(text[i + 1]);
    if (!high || !low) return std::nullopt;
    bytes.push_back(static_cast<uint8_t>(*high << 4 | *low));
  }
  return bytes;
}

std::string Hex32(uint32_t value) {
  std::string text = "0x";
  for (int shift = 28; shift >= 0; shift -= 4) text.push_back(kDigits[(value >> shift) & 15]);
  return text;
}

}  // namespace atrest
