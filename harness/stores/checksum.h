// CRC-32 of any polynomial, as file stores have it at every record.
// Threads: a checksum may be shared.
#pragma once

#include <array>
#include <cstdint>
#include <memory>

#include "reference/base/bytes.h"

namespace atrest::stores {

// CRC-32 of a polynomial in reversed notation.
class Checksum {
 public:
  static constexpr uint32_t kIeee = 0xEDB88320;
  static constexpr uint32_t kCastagnoli = 0x82F63B78;
  explicit Checksum(uint32_t polynomial = kIeee);
  uint32_t operator()(ByteView bytes) const;

 private:
  using Tables = std::array<std::array<uint32_t, 256>, 8>;
  static Tables Make(uint32_t polynomial);

  uint32_t polynomial_;
  std::shared_ptr<const Tables> tables_;  // Null for the two named ones, which a library computes.
};

}  // namespace atrest::stores
