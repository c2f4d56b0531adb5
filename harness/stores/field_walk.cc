#include "harness/stores/field_walk.h"

namespace atrest::stores {
namespace {

constexpr int kVarintBytesMax = 10;
constexpr uint64_t kGroupEnd = 4;

}  // namespace

uint64_t FieldWalk::Varint(std::string_view& odd) {
  uint64_t value = 0;
  for (int i = 0; i < kVarintBytesMax; ++i) {
    if (at_ == message_.size()) {
      Fail("a varint is cut");
      return 0;
    }
    const uint8_t byte = message_[at_++];
    // The tenth byte holds bit 63 alone.
    if (i == kVarintBytesMax - 1 && byte > 1) break;
    value |= static_cast<uint64_t>(byte & 0x7F) << (7 * i);
    if (byte >= 0x80) continue;
    if (byte == 0 && i > 0) odd = "a varint longer than it needs to be";
    return value;
  }
  Fail("a varint has more than 64 bits");
  return 0;
}

void FieldWalk::Pass(uint64_t bytes) {
  if (failed()) return;
  if (bytes > message_.size() - at_) return Fail("a field is cut");
  at_ += static_cast<size_t>(bytes);
}

void FieldWalk::EndGroup(uint64_t number) {
  if (groups_.empty() || groups_.back() != number) {
    return Fail("the end of a group that was not begun");
  }
  groups_.pop_back();
}

Field FieldWalk::Read() {
  Field field;
  field.begin = at_;
  const uint64_t tag = Varint(field.odd);
  if (failed()) return field;
  field.number = tag >> 3;
  if (field.number == 0) Fail("field number 0");
  field.wire = static_cast<Wire>(tag & 7);
  field.bytes_begin = at_;
  if (failed()) return field;
  switch (field.wire) {
    case Wire::kVarint:
      field.value = Varint(field.odd);
      return field;
    case Wire::kFixed64:
      Pass(8);
      return field;
    case Wire::kBytes: {
      const uint64_t size = Varint(field.odd);
      field.bytes_begin = at_;
      Pass(size);
      return field;
    }
    case Wire::kGroup:
      groups_.push_back(field.number);
      return field;
    case Wire::kFixed32:
      Pass(4);
      return field;
  }
  if ((tag & 7) == kGroupEnd) {
    EndGroup(field.number);
  } else {
    Fail("wire type " + std::to_string(tag & 7));
  }
  return field;
}

bool FieldWalk::ReadUsual(Field& field) {
  const uint8_t* const begin = message_.data();
  const uint8_t* const end = begin + message_.size();
  const uint8_t* at = begin + at_;
  if (end - at < 2 || *at >= 0x80 || uint64_t{*at} >> 3 <= previous_) return false;
  const uint8_t tag = *at++;
  uint64_t value = 0;
  int shift = 0;
  for (; *at >= 0x80; ++at, shift += 7) {
    if (at + 1 == end || shift == 56) return false;
    value |= uint64_t{*at & 0x7Fu} << shift;
  }
  if (*at == 0) return false;
  value |= uint64_t{*at++} << shift;
  field.wire = static_cast<Wire>(tag & 7);
  if (field.is_varint()) {
    field.value = value;
    field.bytes_begin = at_ + 1;
  } else if (field.is_bytes() && value <= static_cast<uint64_t>(end - at)) {
    field.bytes_begin = static_cast<size_t>(at - begin);
    at += value;
  } else {
    return false;
  }
  field.number = previous_ = tag >> 3;
  field.begin = at_;
  field.end = at_ = static_cast<size_t>(at - begin);
  return true;
}

std::optional<Field> FieldWalk::Next() {
  std::optional<Field> field;
  if (!failed() && at_ < message_.size() && !ReadUsual(field.emplace())) field = ReadAny();
  return field;
}

std::optional<Field> FieldWalk::ReadAny() {
  Field field = Read();
  while (!failed() && !groups_.empty()) {
    if (at_ == message_.size()) {
      Fail("a group is not ended");
    } else {
      Read();
    }
  }
  if (failed()) return std::nullopt;
  field.end = at_;
  const bool is_default = field.is_varint()  ? field.value == 0
                          : field.is_bytes() ? field.bytes_begin == field.end
                                             : false;
  if (is_default) field.odd = "a default value that is written";
  if (field.number <= previous_) field.odd = "a field out of order";
  previous_ = field.number;
  return field;
}

}  // namespace atrest::stores
