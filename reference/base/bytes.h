// Bytes that are owned (Bytes) or looked at (ByteView), their conversions to text, and the
// fixed-width integers of the formats. A ByteView never owns: it is valid while what it was made
// from is alive and unchanged.
// Threads: none shared; all functions are pure.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace atrest {

using Bytes = std::vector<uint8_t>;
using ByteView = std::span<const uint8_t>;

inline ByteView AsBytes(std::string_view text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}
inline std::string_view AsText(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}
Bytes ToBytes(std::string_view text);
bool Equal(ByteView a, ByteView b);
void Append(Bytes& to, ByteView from);

// Lower-case hexadecimal, two digits a byte, no separators.
std::string ToHex(ByteView bytes);
// nullopt unless TEXT is an even number of hexadecimal digits (either case).
std::optional<Bytes> FromHex(std::string_view text);

// "0x%08x", as the real server prints checksums.
std::string Hex32(uint32_t value);

// Little- and big-endian integers at FROM or TO, which need no alignment. Here rather than in the
// .cc because checksums and framing call them for every few bytes.
namespace internal {

template <std::endian Order, typename T>
inline T InOrder(T value) {
  if constexpr (Order == std::endian::native) {
    return value;
  } else if constexpr (sizeof(T) == 4) {
    return __builtin_bswap32(value);
  } else {
    return __builtin_bswap64(value);
  }
}

// By memcpy, which is one instruction: g++ does not always make one of a loop over the bytes.
template <std::endian Order, typename T>
inline T Load(const uint8_t* from) {
  T value;
  std::memcpy(&value, from, sizeof value);
  return InOrder<Order>(value);
}

template <std::endian Order, typename T>
inline void Store(uint8_t* to, T value) {
  value = InOrder<Order>(value);
  std::memcpy(to, &value, sizeof value);
}

}  // namespace internal

inline uint32_t LoadLe32(const uint8_t* from) {
  return internal::Load<std::endian::little, uint32_t>(from);
}
inline uint64_t LoadLe64(const uint8_t* from) {
  return internal::Load<std::endian::little, uint64_t>(from);
}
inline uint64_t LoadBe64(const uint8_t* from) {
  return internal::Load<std::endian::big, uint64_t>(from);
}
inline void StoreLe32(uint8_t* to, uint32_t value) {
  internal::Store<std::endian::little>(to, value);
}
inline void StoreLe64(uint8_t* to, uint64_t value) {
  internal::Store<std::endian::little>(to, value);
}
inline void StoreBe64(uint8_t* to, uint64_t value) { internal::Store<std::endian::big>(to, value); }

}  // namespace atrest
