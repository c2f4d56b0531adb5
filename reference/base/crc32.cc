#include "reference/base/crc32.h"

#include <libdeflate.h>

namespace atrest {

Crc32::Crc32(uint32_t reversed_polynomial) : is_ieee_(reversed_polynomial == kIeee) {
  for (uint32_t byte = 0; byte < 256; ++byte) {
    uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = value >> 1 ^ (value & 1 ? reversed_polynomial : 0);
    tables_[0][byte] = value;
  }
  for (size_t k = 1; k < tables_.size(); ++k) {
    for (size_t byte = 0; byte < 256; ++byte) {
      const uint32_t previous = tables_[k - 1][byte];
      tables_[k][byte] = previous >> 8 ^ tables_[0][previous & 0xFF];
    }
  }
}

uint32_t Crc32::Of(ByteView bytes, uint32_t before) const {
  constexpr size_t kLibraryMin = 64;  // bytes; on fewer the tables are quicker
  if (is_ieee_ && bytes.size() >= kLibraryMin)
    return libdeflate_crc32(before, bytes.data(), bytes.size());
  uint32_t crc = ~before;
  const uint8_t* at = bytes.data();
  const uint8_t* const end = at + bytes.size();
  for (; end - at >= 8; at += 8) {
    const uint32_t low = LoadLe32(at) ^ crc;
    const uint32_t high = LoadLe32(at + 4);
    crc = tables_[7][low & 0xFF] ^ tables_[6][low >> 8 & 0xFF] ^ tables_[5][low >> 16 & 0xFF] ^
          tables_[4][low >> 24] ^ tables_[3][high & 0xFF] ^ tables_[2][high >> 8 & 0xFF] ^
          tables_[1][high >> 16 & 0xFF] ^ tables_[0][high >> 24];
  }
  if (end - at >= 4) {
    const uint32_t low = LoadLe32(at) ^ crc;
    crc = tables_[3][low & 0xFF] ^ tables_[2][low >> 8 & 0xFF] ^ tables_[1][low >> 16 & 0xFF] ^
          tables_[0][low >> 24];
    at += 4;
  }
  for (; at < end; ++at) crc = crc >> 8 ^ tables_[0][(crc ^ *at) & 0xFF];
  return ~crc;
}

}  // namespace atrest
