#include "harness/stores/jetstream/named_hash.h"

#include <highwayhash/c_bindings.h>
#include <highwayhash/highwayhash.h>

#include <algorithm>
#include <charconv>

namespace atrest::stores::jetstream {

uint64_t NamedHash::operator()(ByteView bytes) const {
  HHKey words;
  for (size_t i = 0; i < 4; ++i) words[i] = LoadLe64(key_.data() + 8 * i);
  return HighwayHash64(words, AsText(bytes).data(), bytes.size());
}

uint64_t NamedHash::operator()(Source& file, uint64_t size) const {
  constexpr uint64_t kPieceBytes = 1 << 20;
  // Only the call for a whole buffer chooses the processor's fastest instructions.
  if (size <= kPieceBytes) return (*this)(file.At(0, static_cast<size_t>(size)));
  HH_ALIGNAS(32) highwayhash::HHKey words;
  for (size_t i = 0; i < 4; ++i) words[i] = LoadLe64(key_.data() + 8 * i);
  highwayhash::HighwayHashCatT<HH_TARGET> hash(words);
  for (uint64_t at = 0; at < size; at += kPieceBytes) {
    const ByteView piece = file.At(at, static_cast<size_t>(std::min(kPieceBytes, size - at)));
    hash.Append(AsText(piece).data(), piece.size());
  }
  highwayhash::HHResult64 result = 0;
  hash.Finalize(&result);
  return result;
}

bool IsSumOf(ByteView file, ByteView sum, std::string_view name) {
  constexpr size_t kDigits = 16;
  uint64_t hash = 0;
  const std::string_view digits = AsText(sum);
  const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), hash, 16);
  if (digits.size() != kDigits || parsed.ptr != digits.data() + kDigits) return false;
  // A server compares the text, which it writes in lower case.
  if (digits.find_first_of("ABCDEF") != std::string_view::npos) return false;
  // The digits are those of the bytes in their order.
  uint8_t as_bytes[8];
  StoreBe64(as_bytes, hash);
  return LoadLe64(as_bytes) == NamedHash(name)(file);
}

}  // namespace atrest::stores::jetstream
