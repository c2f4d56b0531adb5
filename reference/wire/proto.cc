#include "reference/wire/proto.h"

namespace atrest::wire {
namespace {

constexpr char kUnexpectedEof[] = "unexpected EOF";
constexpr char kOverflow[] = "proto: integer overflow";
constexpr char kNegativeLength[] = "proto: negative length found during unmarshaling";

// The other wire types.
constexpr int kFixed64 = 1;
constexpr int kStartGroup = 3;
constexpr int kEndGroup = 4;
constexpr int kFixed32 = 5;

// Reads a varint of BYTES at *AT and moves *AT behind it. Returns null, or the error.
const char* ReadVarint(ByteView bytes, size_t* at, uint64_t* value) {
  uint64_t read = 0;
  size_t next = *at;
  for (size_t i = 0; i < kVarintBytesMax; ++i) {
    if (next >= bytes.size()) return kUnexpectedEof;
    const uint8_t byte = bytes[next++];
    read |= static_cast<uint64_t>(byte & 0x7F) << (7 * i);
    if (byte < 0x80) {
      *at = next;
      *value = read;
      return nullptr;
    }
  }
  return kOverflow;
}

// Moves *AT by LENGTH as the upstream code does in signed 64-bit arithmetic, where a length with
// the top bit set, or one that carries the sum over it, is "negative". The result may lie behind
// the end of the bytes.
const char* Advance(uint64_t length, uint64_t* at) {
  constexpr uint64_t kSign = uint64_t{1} << 63;
  if (length >= kSign || *at + length >= kSign) return kNegativeLength;
  *at += length;
  return nullptr;
}

// Passes over the value of one field of WIRE_TYPE; *DEPTH counts the groups that are open.
std::string PassValue(ByteView bytes, int wire_type, uint64_t* at, int64_t* depth) {
  uint64_t value = 0;
  const char* error = nullptr;
  size_t index = static_cast<size_t>(*at);
  switch (wire_type) {
    case kVarint:
    case kLengthDelimited:
      error = ReadVarint(bytes, &index, &value);
      *at = index;
      if (error == nullptr && wire_type == kLengthDelimited) error = Advance(value, at);
      break;
    case kFixed64:
    case kFixed32:
      *at += wire_type == kFixed64 ? 8 : 4;
      break;
    case kStartGroup:
      ++*depth;
      break;
    case kEndGroup:
      --*depth;
      break;
    default:
      return "proto: illegal wireType " + std::to_string(wire_type);
  }
  return error == nullptr ? "" : error;
}

// The size of the field, tag included, that BYTES begins with, in *SIZE; it may be larger than
// BYTES. Groups end at any end-group tag of their depth, whatever its number. Returns "" or the
// error.
std::string FieldSize(ByteView bytes, uint64_t* size) {
  uint64_t at = 0;
  int64_t depth = 0;
  while (at < bytes.size()) {
    uint64_t tag = 0;
    size_t index = static_cast<size_t>(at);
    if (const char* error = ReadVarint(bytes, &index, &tag)) return error;
    at = index;
    const std::string error = PassValue(bytes, static_cast<int>(tag & 7), &at, &depth);
    if (!error.empty()) return error;
    if (depth == 0) {
      *size = at;
      return "";
    }
  }
  return kUnexpectedEof;
}

}  // namespace

// What is rare is not inlined: the decoders of the most frequent messages inline all else.
[[gnu::noinline]] bool ProtoReader::AnyTag() {
  const uint64_t tag = Varint();
  if (!status_.ok()) return false;
  wire_type_ = static_cast<int>(tag & 7);
  // The upstream code keeps 32 bits of the number, so numbers from 2^31 on are negative or alias
  // small ones.
  const int32_t field = static_cast<int32_t>(static_cast<uint32_t>(tag >> 3));
  if (wire_type_ == kEndGroup) {
    Fail("proto: " + std::string(message_name_) + ": wiretype end group for non-group");
  } else if (field <= 0) {
    // The "wire type" of this text is the whole tag.
    Fail("proto: " + std::string(message_name_) + ": illegal tag " + std::to_string(field) +
         " (wire type " + std::to_string(tag) + ")");
  }
  field_ = static_cast<uint32_t>(field);
  return status_.ok();
}

uint64_t ProtoReader::Uint64(std::string_view name) { return Expect(kVarint, name) ? Varint() : 0; }

bool ProtoReader::Bool(std::string_view name) { return Uint64(name) != 0; }

[[gnu::noinline]] ByteView ProtoReader::AnyBlob(std::string_view name) {
  if (!Expect(kLengthDelimited, name)) return {};
  const uint64_t length = Varint();
  if (!status_.ok()) return {};
  uint64_t end = at_;
  if (const char* error = Advance(length, &end)) {
    Fail(error);
    return {};
  }
  if (end > encoded_.size()) {
    Fail(kUnexpectedEof);
    return {};
  }
  const ByteView blob = encoded_.subspan(at_, static_cast<size_t>(length));
  at_ = static_cast<size_t>(end);
  return blob;
}

void ProtoReader::Packed(std::string_view name, std::vector<uint64_t>& to) {
  const ByteView packed = Blob(name);
  for (size_t at = 0; at < packed.size();) {
    uint64_t value = 0;
    if (const char* error = ReadVarint(packed, &at, &value)) return Fail(error);
    to.push_back(value);
  }
}

void ProtoReader::Check(const Status& inside) {
  if (status_.ok()) status_ = inside;
}

[[gnu::noinline]] void ProtoReader::Skip() {
  if (!status_.ok()) return;
  uint64_t size = 0;
  const std::string error = FieldSize(encoded_.subspan(field_start_), &size);
  uint64_t end = field_start_;
  if (!error.empty()) {
    Fail(error);
  } else if (const char* overflow = Advance(size, &end)) {
    Fail(overflow);
  } else if (end > encoded_.size()) {
    Fail(kUnexpectedEof);
  } else {
    at_ = static_cast<size_t>(end);
  }
}

[[gnu::noinline]] void ProtoReader::Fail(std::string message) {
  if (status_.ok()) status_ = Status(Code::kCorrupt, std::move(message));
}

inline uint64_t ProtoReader::Varint() {
  const bool is_one_byte = at_ < encoded_.size() && encoded_[at_] < 0x80;
  return is_one_byte ? encoded_[at_++] : LongVarint();
}

[[gnu::noinline]] uint64_t ProtoReader::LongVarint() {
  uint64_t value = 0;
  if (const char* error = ReadVarint(encoded_, &at_, &value)) {
    Fail(error);
    return 0;
  }
  return value;
}

inline bool ProtoReader::Expect(int wire_type, std::string_view name) {
  if (wire_type_ != wire_type) FailWireType(name);
  return status_.ok();
}

[[gnu::noinline]] void ProtoReader::FailWireType(std::string_view name) {
  Fail("proto: wrong wireType = " + std::to_string(wire_type_) + " for field " + std::string(name));
}

void ProtoWriter::Packed(uint32_t field, const std::vector<uint64_t>& values) {
  size_t size = 0;
  for (const uint64_t value : values) size += VarintSize(value);
  if (size > 0) Head(field, size);
  for (const uint64_t value : values)
    to_.PutAtMost<kVarintBytesMax>([value](uint8_t* at) { return PutVarint(value, at); });
}

}  // namespace atrest::wire
