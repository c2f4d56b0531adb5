#include "harness/drivers/tamper/record_bytes.h"

#include "harness/stores/field_walk.h"
#include "harness/stores/stan/frames.h"

namespace atrest::tamper {
namespace {

constexpr uint64_t kDataField = 4;

// OFFSET: of the payload in its file.
Range FindData(ByteView payload, size_t offset) {
  stores::FieldWalk walk(payload);
  while (const auto field = walk.Next()) {
    if (field->number != kDataField || !field->is_bytes()) continue;
    return {offset + field->bytes_begin, field->end - field->bytes_begin};
  }
  return {offset + payload.size(), 0};
}

}  // namespace

std::optional<RecordPlace> FindRecord(ByteView file, uint64_t number) {
  stores::MemorySource source(file);
  uint64_t at = stores::kFirstOffset;
  for (uint64_t i = 1; at < file.size(); ++i) {
    const auto record = stores::FrameAt(source, at, stores::Framing::kUntyped, stores::Checksum());
    if (!record) return std::nullopt;
    const size_t payload = at + stores::kFrameHeaderBytes;
    if (i == number) {
      return RecordPlace{at, {payload, record->payload.size()}, FindData(record->payload, payload)};
    }
    at = record->end();
  }
  return std::nullopt;
}

void RepairChecksum(Bytes& file, const RecordPlace& record) {
  const ByteView payload = ByteView(file).subspan(record.payload.offset, record.payload.size);
  StoreLe32(&file[record.header + 4], stores::Checksum()(payload));
}

}  // namespace atrest::tamper
