// Tells contents apart that nobody made to be alike: a digest that is quick to make and no more.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <cstring>

#include "reference/base/bytes.h"

namespace atrest::disktruth {

inline uint64_t ContentDigest(ByteView bytes) {
  constexpr uint64_t kMultiplier = 0x9E3779B97F4A7C15;
  uint64_t digest = bytes.size();
  size_t at = 0;
  for (; at + sizeof(uint64_t) <= bytes.size(); at += sizeof(uint64_t)) {
    uint64_t word;
    std::memcpy(&word, bytes.data() + at, sizeof(word));
    digest = (digest ^ word) * kMultiplier;
    digest ^= digest >> 29;
  }
  for (; at < bytes.size(); ++at) digest = (digest ^ bytes[at]) * kMultiplier;
  return digest ^ digest >> 32;
}

}  // namespace atrest::disktruth
