#include "harness/stores/checksum.h"

#include <isa-l/crc.h>

#include <algorithm>

namespace atrest::stores {
namespace {

uint32_t CastagnoliChecksum(ByteView bytes) {
  constexpr size_t kPieceMax = 1 << 30;  // The library takes the size as an int.
  uint32_t value = 0xFFFFFFFF;
  while (!bytes.empty()) {
    const size_t size = std::min(bytes.size(), kPieceMax);
    // The library only reads the bytes.
    value = crc32_iscsi(const_cast<uint8_t*>(bytes.data()), static_cast<int>(size), value);
    bytes = bytes.subspan(size);
  }
  return value ^ 0xFFFFFFFF;
}

}  // namespace

// Eight tables, so that eight bytes are taken at a time: table N holds the effect of a byte that
// is followed by N more.
Checksum::Tables Checksum::Make(uint32_t polynomial) {
  Tables tables = {};
  for (uint32_t byte = 0; byte < 256; ++byte) {
    uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = value >> 1 ^ ((value & 1) != 0 ? polynomial : 0);
    tables[0][byte] = value;
  }
  for (size_t more = 1; more < tables.size(); ++more) {
    for (uint32_t byte = 0; byte < 256; ++byte) {
      const uint32_t before = tables[more - 1][byte];
      tables[more][byte] = before >> 8 ^ tables[0][before & 0xFF];
    }
  }
  return tables;
}

Checksum::Checksum(uint32_t polynomial) : polynomial_(polynomial) {
  if (polynomial != kIeee && polynomial != kCastagnoli)
    tables_ = std::make_shared<const Tables>(Make(polynomial));
}

uint32_t Checksum::operator()(ByteView bytes) const {
  if (polynomial_ == kIeee) return crc32_gzip_refl(0, bytes.data(), bytes.size());
  if (polynomial_ == kCastagnoli) return CastagnoliChecksum(bytes);
  const Tables& tables = *tables_;
  uint32_t value = 0xFFFFFFFF;
  const uint8_t* at = bytes.data();
  size_t left = bytes.size();
  for (; left >= 8; left -= 8, at += 8) {
    const uint32_t low = LoadLe32(at) ^ value;
    const uint32_t high = LoadLe32(at + 4);
    value = tables[7][low & 0xFF] ^ tables[6][low >> 8 & 0xFF] ^ tables[5][low >> 16 & 0xFF] ^
            tables[4][low >> 24] ^ tables[3][high & 0xFF] ^ tables[2][high >> 8 & 0xFF] ^
            tables[1][high >> 16 & 0xFF] ^ tables[0][high >> 24];
  }
  for (; left > 0; --left, ++at) value = value >> 8 ^ tables[0][(value ^ *at) & 0xFF];
  return value ^ 0xFFFFFFFF;
}

}  // namespace atrest::stores
