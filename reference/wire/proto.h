// The protobuf wire format, as the records of the store need it: a cursor over encoded fields and
// an appender. The errors are those of the code generator the real server uses (its texts reach log
// lines and refusals to start); the leniency too: strings are not checked for UTF-8, repeated
// scalars overwrite, unknown fields are passed over.
// Which fields a message has says the file that owns it, in a table (proto_schema.h). Library
// protobuf checks both directions in proto_library_test.cc.
// Threads: none shared. A reader borrows the bytes it reads.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/appender.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::wire {

// The two wire types that our messages have.
inline constexpr int kVarint = 0;
inline constexpr int kLengthDelimited = 2;
// Ten bytes hold 64 bits. What a tenth byte holds beyond bit 63 is dropped, not an overflow.
inline constexpr size_t kVarintBytesMax = 10;

inline uint64_t Tag(uint32_t field, int wire_type) {
  return uint64_t{field} << 3 | static_cast<uint64_t>(wire_type);
}

// Fields as they usually come, with a tag and a length of one byte, are read in line.
class ProtoReader {
 public:
  // MESSAGE_NAME ("MsgProto") appears in error texts. ENCODED must outlive the reader.
  ProtoReader(std::string_view message_name, ByteView encoded)
      : message_name_(message_name), encoded_(encoded) {}

  // Moves to the next field; false at the end or after an error. The field must be consumed by
  // exactly one of the calls below before the next Next().
  bool Next() {
    if (!status_.ok() || at_ >= encoded_.size()) return false;
    field_start_ = at_;
    const uint8_t tag = encoded_[at_];
    field_ = tag >> 3;
    wire_type_ = tag & 7;
    if (tag >= 0x80 || field_ == 0 || wire_type_ > kLengthDelimited) return AnyTag();
    ++at_;
    return true;
  }
  uint32_t field() const { return field_; }

  // Each yields a zero value after an error, and sets the error where the wire type is another one.
  // NAME is the field's name in the upstream schema, as it appears in error texts.
  uint64_t Uint64(std::string_view name);
  bool Bool(std::string_view name);
  // A view into the encoded bytes.
  ByteView Blob(std::string_view name) {
    const size_t left = encoded_.size() - at_;
    const size_t length = left > 0 ? encoded_[at_] : 0;
    if (wire_type_ != kLengthDelimited || length >= 0x80 || length >= left || !status_.ok())
      return AnyBlob(name);
    at_ += 1 + length;
    return {encoded_.data() + at_ - length, length};
  }
  // Appends a list of numbers, varints one behind the other, to TO.
  void Packed(std::string_view name, std::vector<uint64_t>& to);
  void Skip();

  // INSIDE is what became of reading the message that the field holds: its failure is one of this.
  void Check(const Status& inside);

  // Ok, or kCorrupt with the first error:
  //   "unexpected EOF"                                     a varint, length or fixed value is cut
  //   "proto: integer overflow"                            a varint of more than 10 bytes
  //   "proto: negative length found during unmarshaling"
  //   "proto: NAME: wiretype end group for non-group"
  //   "proto: NAME: illegal tag T (wire type W)"           W is the whole tag
  //   "proto: wrong wireType = W for field F"
  //   "proto: illegal wireType W"                          only of fields that are passed over
  const Status& status() const { return status_; }

 private:
  bool AnyTag();
  ByteView AnyBlob(std::string_view name);
  void Fail(std::string message);
  void FailWireType(std::string_view name);
  uint64_t Varint();
  uint64_t LongVarint();
  bool Expect(int wire_type, std::string_view name);

  std::string_view message_name_;
  ByteView encoded_;
  size_t at_ = 0;
  size_t field_start_ = 0;
  uint32_t field_ = 0;
  int wire_type_ = 0;
  Status status_;
};

// Appends fields in proto3 form: zero values and empty strings are left out. Call in ascending
// order of field numbers. TO has them when the writer ends.
class ProtoWriter {
 public:
  explicit ProtoWriter(Bytes& to) : to_(to) {}
  void Uint64(uint32_t field, uint64_t value) {
    if (value != 0) Tagged(field, kVarint, value);
  }
  void Int64(uint32_t field, int64_t value) { Uint64(field, static_cast<uint64_t>(value)); }
  void Blob(uint32_t field, ByteView value) {
    if (!value.empty()) Message(field, value);
  }
  void String(uint32_t field, std::string_view value) { Blob(field, AsBytes(value)); }
  void Packed(uint32_t field, const std::vector<uint64_t>& values);
  // A message inside another one is written where it is there, even if it is empty.
  void Message(uint32_t field, ByteView encoded) {
    Head(field, encoded.size());
    to_.Put(encoded);
  }
  // What stands before SIZE such bytes.
  void Head(uint32_t field, size_t size) { Tagged(field, kLengthDelimited, size); }
  // Of TO, with all fields so far.
  size_t size() const { return to_.size(); }

 private:
  // Returns the end of what it has put at TO.
  static uint8_t* PutVarint(uint64_t value, uint8_t* to) {
    for (; value >= 0x80; value >>= 7) *to++ = static_cast<uint8_t>(value | 0x80);
    *to++ = static_cast<uint8_t>(value);
    return to;
  }
  void Tagged(uint32_t field, int wire_type, uint64_t number) {
    to_.PutAtMost<2 * kVarintBytesMax>(
        [&](uint8_t* at) { return PutVarint(number, PutVarint(Tag(field, wire_type), at)); });
  }

  Appender to_;
};

// Sizes of what ProtoWriter appends, for buffers made once.
inline size_t VarintSize(uint64_t value) {
  return value < 0x80 ? 1 : (static_cast<size_t>(std::bit_width(value)) + 6) / 7;
}
inline size_t Uint64FieldSize(uint32_t field, uint64_t value) {
  return value == 0 ? 0 : VarintSize(Tag(field, kVarint)) + VarintSize(value);
}
inline size_t BlobFieldSize(uint32_t field, size_t size) {
  return size == 0 ? 0 : VarintSize(Tag(field, kLengthDelimited)) + VarintSize(size) + size;
}

}  // namespace atrest::wire
