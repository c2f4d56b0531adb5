// The fields of a protobuf message, one after the other. A message is valid or not whatever its
// schema. It is not if it has a tag with field number 0, wire type 6 or 7, an end-group without its
// start-group (of the same number), a start-group without its end, a varint of more than 10 bytes
// or 64 bits, or a varint, fixed value or length cut short by the end. Groups may be of any depth,
// field numbers have no upper limit, and no bytes at all are a valid message. (A payload is also
// undecodable where a field of the specification has another wire type than its own: fields.h.)
// What is valid, and what no server writes like this (they write fields ascending, once each,
// varints of the least length, no default values), is said of the field.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/bytes.h"

namespace atrest::stores {

// Persisted.
enum class Wire : uint8_t { kVarint = 0, kFixed64 = 1, kBytes = 2, kGroup = 3, kFixed32 = 5 };

struct Field {
  size_t begin = 0;  // of its tag
  size_t end = 0;
  uint64_t number = 0;
  Wire wire = Wire::kVarint;
  uint64_t value = 0;      // of a varint
  size_t bytes_begin = 0;  // of what is no varint: up to END
  std::string_view odd;    // why no server writes it like this; "" if one would

  bool is_varint() const { return wire == Wire::kVarint; }
  bool is_bytes() const { return wire == Wire::kBytes; }
  ByteView In(ByteView message) const { return message.subspan(bytes_begin, end - bytes_begin); }
};

class FieldWalk {
 public:
  explicit FieldWalk(ByteView message) : message_(message) {}

  // The next field; a group is one, with all that is in it. nullopt at the end and where no field
  // could be read, which failed() tells apart.
  std::optional<Field> Next();
  bool failed() const { return !why_.empty(); }
  const std::string& why() const { return why_; }

 private:
  void Fail(std::string why) {
    if (why_.empty()) why_ = std::move(why);
  }
  uint64_t Varint(std::string_view& odd);
  void Pass(uint64_t bytes);
  void EndGroup(uint64_t number);
  // Reads a field that is whole and as servers write it, with a tag of one byte. False, and nothing
  // is taken, of any other.
  bool ReadUsual(Field& field);
  std::optional<Field> ReadAny();
  // A tag and, but for groups, its value.
  Field Read();

  ByteView message_;
  size_t at_ = 0;
  uint64_t previous_ = 0;
  std::vector<uint64_t> groups_;  // the numbers of those that are open
  std::string why_;
};

}  // namespace atrest::stores
