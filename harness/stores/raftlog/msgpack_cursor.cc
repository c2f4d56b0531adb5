#include "harness/stores/raftlog/msgpack_cursor.h"

namespace atrest::stores {
namespace {

// The first marker of each family. Within a family, each further marker doubles a width.
enum PackMarker : uint8_t {
  kPackFixMap = 0x80,
  kPackFixArray = 0x90,
  kPackFixString = 0xA0,
  kPackNil = 0xC0,
  kPackFalse = 0xC2,
  kPackBinary = 0xC4,
  kPackExtension = 0xC7,
  kPackFloat = 0xCA,
  kPackUnsigned = 0xCC,
  kPackSigned = 0xD0,
  kPackFixExtension = 0xD4,
  kPackString = 0xD9,
  kPackArray = 0xDC,
  kPackMap = 0xDE,
  kPackNegative = 0xE0,
};

// A search tries many offsets, so no attempt may run through the whole file.
constexpr size_t kSkippedValuesMax = 256;

// Returns 1, 2, 4 and so on for the `count` markers from `first` on, and 0 for any other.
size_t MarkerWidth(uint8_t marker, uint8_t first, int count) {
  return marker >= first && marker < first + count ? size_t{1} << (marker - first) : 0;
}

}  // namespace

bool MsgpackCursor::Accept(std::string_view bytes) {
  if (failed_ || !AsText(bytes_.subspan(at_)).starts_with(bytes)) return false;
  at_ += bytes.size();
  return true;
}

ByteView MsgpackCursor::Take(uint64_t count) {
  if (count > bytes_.size() - at_) Fail();
  if (failed_) return {};
  at_ += count;
  return bytes_.subspan(at_ - count, count);
}

uint64_t MsgpackCursor::BigEndian(size_t count) {
  uint64_t value = 0;
  for (const uint8_t byte : Take(count)) value = value << 8 | byte;
  return value;
}

uint64_t MsgpackCursor::Required(std::optional<uint64_t> value) {
  if (!value) Fail();
  return value.value_or(0);
}

std::optional<uint64_t> MsgpackCursor::RawSize(uint8_t marker) {
  if (marker >= kPackFixString && marker < kPackNil) return marker - kPackFixString;
  if (marker == kPackNil) return 0;
  if (const size_t width = MarkerWidth(marker, kPackString, 3)) return BigEndian(width);
  if (const size_t width = MarkerWidth(marker, kPackBinary, 3)) return BigEndian(width);
  return std::nullopt;
}

std::optional<uint64_t> MsgpackCursor::Count(uint8_t marker, uint8_t fixed, uint8_t wide) {
  if ((marker & 0xF0) == fixed) return marker & 0x0F;
  if (const size_t width = MarkerWidth(marker, wide, 2)) return BigEndian(2 * width);
  return std::nullopt;
}

std::optional<uint64_t> MsgpackCursor::ScalarSize(uint8_t marker) {
  if (marker < kPackFixMap || marker >= kPackNegative) return 0;
  if (MarkerWidth(marker, kPackFalse, 2) > 0) return 0;
  if (const size_t width = MarkerWidth(marker, kPackUnsigned, 4)) return width;
  if (const size_t width = MarkerWidth(marker, kPackSigned, 4)) return width;
  if (const size_t width = MarkerWidth(marker, kPackFloat, 2)) return 4 * width;
  if (const size_t width = MarkerWidth(marker, kPackFixExtension, 5)) return 1 + width;
  if (const size_t width = MarkerWidth(marker, kPackExtension, 3)) return 1 + BigEndian(width);
  return RawSize(marker);
}

ByteView MsgpackCursor::Raw() { return Take(Required(RawSize(Marker()))); }

uint64_t MsgpackCursor::Unsigned() {
  const uint8_t marker = Marker();
  if (marker < kPackFixMap) return marker;
  if (const size_t width = MarkerWidth(marker, kPackUnsigned, 4)) return BigEndian(width);
  if (const size_t width = MarkerWidth(marker, kPackSigned, 4)) {
    const uint64_t value = BigEndian(width);
    if (value >> (8 * width - 1) == 0) return value;
  }
  if (marker != kPackNil) Fail();
  return 0;
}

uint64_t MsgpackCursor::MapSize() { return Required(Count(Marker(), kPackFixMap, kPackMap)); }

uint64_t MsgpackCursor::ArraySize() { return Required(Count(Marker(), kPackFixArray, kPackArray)); }

void MsgpackCursor::Skip() {
  uint64_t values = 1;
  for (uint64_t done = 0; done < values && !failed_; ++done) {
    const uint8_t marker = Marker();
    if (const auto pairs = Count(marker, kPackFixMap, kPackMap)) {
      values += 2 * *pairs;
    } else if (const auto items = Count(marker, kPackFixArray, kPackArray)) {
      values += *items;
    } else {
      Take(Required(ScalarSize(marker)));
    }
    if (values > kSkippedValuesMax) Fail();
  }
}

}  // namespace atrest::stores
