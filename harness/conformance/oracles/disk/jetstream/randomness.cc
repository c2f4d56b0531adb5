#include "harness/conformance/oracles/disk/jetstream/randomness.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace atrest::disktruth {
namespace {

constexpr size_t kRecentValuesMax = 8;
constexpr size_t kRepeatedRunBytes = 7;
constexpr size_t kImprobableBits = 48;

// K given bytes among N occur with a probability of at most C(N, K) / 256^K, which is below 2^-47
// for these numbers.
size_t ImprobableMatches(size_t size) { return size <= 16 ? 8 : 9; }

size_t MatchingBytes(ByteView one, ByteView other) {
  size_t matches = 0;
  for (size_t i = 0; i < one.size(); ++i) matches += one[i] == other[i] ? 1 : 0;
  return matches;
}

bool RepeatsARun(std::string_view text) {
  for (size_t at = 0; at + kRepeatedRunBytes < text.size(); ++at) {
    if (text.find(text.substr(at, kRepeatedRunBytes), at + 1) != text.npos) return true;
  }
  return false;
}

// FIXED of BITS bits agree in COUNT random values with a probability of at most
// C(BITS, FIXED) / 2^(FIXED (COUNT - 1)), and C(BITS, FIXED) is at most 2^BITS and 256^FIXED.
bool AreTooManyFixed(size_t fixed, size_t bits, size_t count) {
  return fixed * (count - 1) >= kImprobableBits + std::min(bits, 8 * fixed);
}

}  // namespace

std::string WhyNotRandom(ByteView value) {
  std::array<size_t, 256> counts = {};
  for (const uint8_t byte : value) ++counts[byte];
  if (counts[0] == value.size()) return "is all zero";
  if (counts[0] >= ImprobableMatches(value.size())) return "is partly zero";
  if (*std::ranges::max_element(counts) > ImprobableMatches(value.size())) {
    return "repeats one byte";
  }
  if (RepeatsARun(AsText(value))) return "repeats a part of itself";
  // A byte is printable with a probability of 2^-1.43, and a hexadecimal digit with one of 2^-3.5.
  const bool is_text = std::ranges::all_of(value, [&](uint8_t byte) {
    if (value.size() >= 32) return byte >= ' ' && byte <= '~';
    return std::string_view("0123456789abcdefABCDEF").contains(static_cast<char>(byte));
  });
  return is_text ? "consists of text" : "";
}

std::string RandomValues::Add(const std::string& kind, ByteView value) {
  Series& series = series_[{kind, value.size()}];
  const bool resembles_another = std::ranges::any_of(series.recent, [&](const Bytes& earlier) {
    return MatchingBytes(earlier, value) >= ImprobableMatches(value.size());
  });
  series.varying.resize(value.size());
  size_t fixed = 0;
  for (size_t i = 0; i < value.size() && !series.recent.empty(); ++i) {
    series.varying[i] |= static_cast<uint8_t>(value[i] ^ series.recent.back()[i]);
    fixed += static_cast<size_t>(8 - std::popcount(series.varying[i]));
  }
  ++series.count;
  series.recent.emplace_back(value.begin(), value.end());
  if (series.recent.size() > kRecentValuesMax) series.recent.pop_front();

  std::string why = WhyNotRandom(value);
  if (!why.empty()) return why;
  if (resembles_another) return "differs from an earlier one only in part, like a counter";
  if (AreTooManyFixed(fixed, 8 * value.size(), series.count)) return "has bits that never change";
  return "";
}

}  // namespace atrest::disktruth
