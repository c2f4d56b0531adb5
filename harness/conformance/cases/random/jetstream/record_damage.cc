#include "harness/conformance/cases/random/jetstream/record_damage.h"

#include <iterator>

#include "harness/conformance/cases/random/jetstream/thresholds.h"

namespace atrest::generate {

scenario::TamperOperation DamageRecordField(Random& random, const std::string& file,
                                            uint64_t subject_bytes,
                                            const std::vector<uint64_t>& payload_bytes) {
  struct Bit {
    uint64_t at;
    uint8_t mask;
  };
  constexpr uint64_t kSubjectAt = 22;
  const size_t record = random.Below(payload_bytes.size());
  uint64_t start = 0;
  for (size_t i = 0; i < record; ++i)
    start += history::kEmptyRecordBytes + subject_bytes + payload_bytes[i];
  const uint64_t payload_at = kSubjectAt + subject_bytes;
  const Bit bits[] = {
      {0, 0x01},   // The length is wrong by one,
      {0, 0x20},   // may be less than a header,
      {2, 0x01},   // reaches beyond the block,
      {3, 0x04},   // or exceeds the 32 MiB that a record may have.
      {3, 0x80},   // The record claims to have headers.
      {4, 0x01},   // The sequence is that of a neighbour,
      {5, 0x01},   // or lies beyond the last.
      {11, 0x80},  // The record claims to be erased,
      {11, 0x40},  // or to be a tombstone.
      {18, 0x01},  // The time.
      {20, 0x01},  // The length of the subject is wrong by one,
      {21, 0x80},  // or exceeds the record.
      {kSubjectAt, 0x01},
      {payload_at, 0x01},
      {payload_at + payload_bytes[record], 0x01},  // The checksum.
  };
  const Bit& bit = bits[random.Below(std::size(bits))];
  if (random.Below(4) == 0) return scenario::Truncate{file, start + bit.at, {}};
  return scenario::FlipByte{file, static_cast<int64_t>(start + bit.at), bit.mask};
}

}  // namespace atrest::generate
