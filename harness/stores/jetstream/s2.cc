#include "harness/stores/jetstream/s2.h"

#include <algorithm>

#include "harness/stores/checksum.h"
#include "harness/stores/jetstream/cursor.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint32_t kCastagnoli = 0x82F63B78;
constexpr char kBegin[] = "\xff\x06\0\0S2sTwO";
constexpr size_t kBeginBytes = sizeof kBegin - 1;
constexpr uint64_t kChunkMax = 4 << 20;
constexpr uint8_t kCompressedChunk = 0;
constexpr uint8_t kPlainChunk = 1;
constexpr uint8_t kReservedEnd = 0x7F;  // the last type that must not be passed over

struct Copy {
  uint64_t offset = 0;
  uint64_t length = 0;
};

// The elements of one block: literals, and copies of what was there before.
class Elements {
 public:
  explicit Elements(ByteView from) : from_(from) {}

  std::optional<Bytes> Read(size_t size) {
    while (from_.left() > 0) {
      const auto tag = static_cast<uint8_t>(from_.Le(1));
      const bool is_right = (tag & 3) == 0 ? Literal(tag >> 2, size) : Repeat(CopyOf(tag), size);
      if (!is_right || from_.failed()) return std::nullopt;
    }
    if (out_.size() != size) return std::nullopt;
    return std::move(out_);
  }

 private:
  bool Literal(uint64_t code, size_t size) {
    constexpr uint64_t kInline = 60;
    const uint64_t length = 1 + (code < kInline ? code : from_.Le(code - kInline + 1));
    if (length > from_.left() || length > size - out_.size()) return false;
    Append(out_, from_.Take(length));
    return true;
  }

  Copy CopyOf(uint8_t tag) {
    if ((tag & 3) == 2) return {from_.Le(2), 1 + uint64_t{tag} / 4};
    if ((tag & 3) == 3) return {from_.Le(4), 1 + uint64_t{tag} / 4};
    const uint64_t offset = uint64_t{tag} / 32 << 8 | from_.Le(1);
    const uint64_t code = tag / 4 % 8;
    if (offset != 0) return {offset, 4 + code};
    // The same distance once more, and longer copies.
    constexpr uint64_t kLeast[] = {8, 260, 65540};
    if (code < 5) return {last_, 4 + code};
    return {last_, kLeast[code - 5] + from_.Le(code - 4)};
  }

  bool Repeat(const Copy& copy, size_t size) {
    if (copy.offset == 0 || copy.offset > out_.size() || copy.length > size - out_.size()) {
      return false;
    }
    for (uint64_t i = 0; i < copy.length; ++i) out_.push_back(out_[out_.size() - copy.offset]);
    last_ = copy.offset;
    return true;
  }

  Cursor from_;
  Bytes out_;
  uint64_t last_ = 0;
};

uint32_t ChecksumOf(ByteView bytes) {
  static const Checksum kChecksum(kCastagnoli);
  const uint32_t sum = kChecksum(bytes);
  return (sum >> 15 | sum << 17) + 0xA282EAD8;
}

// Adds what BODY stands for; why it could not, or "".
std::string AddChunk(uint8_t type, Cursor body, uint64_t max, Bytes& to) {
  const auto checksum = static_cast<uint32_t>(body.Le(4));
  if (body.failed()) return "a chunk is too short for its checksum";
  const ByteView rest = body.rest();
  const uint64_t size = type == kPlainChunk ? rest.size() : Cursor(rest).Uvarint();
  if (size > std::min(kChunkMax, max - to.size())) return "a chunk exceeds the maximum size";
  const auto bytes = type == kPlainChunk ? std::optional<Bytes>(Bytes(rest.begin(), rest.end()))
                                         : ReadS2Block(rest, size);
  const bool is_right = bytes && ChecksumOf(*bytes) == checksum;
  if (is_right) {
    Append(to, *bytes);
    return "";
  }
  to.resize(to.size() + size);
  return "the checksum of a chunk is wrong";
}

}  // namespace

bool BeginsS2Stream(ByteView stream) {
  return stream.size() >= kBeginBytes &&
         AsText(stream.first(kBeginBytes)) == std::string_view(kBegin, kBeginBytes);
}

S2Stream ReadS2Stream(ByteView stream, uint64_t max) {
  S2Stream read;
  const auto complain = [&](uint64_t at, const std::string& why) {
    if (read.why.empty()) read.at = at;
    if (read.why.empty()) read.why = why;
  };
  Cursor from(stream);
  while (from.left() > 0) {
    const uint64_t at = from.at();
    const auto type = static_cast<uint8_t>(from.Le(1));
    const uint64_t size = from.Le(3);
    if (from.failed() || size > from.left()) {
      complain(at, "the compressed data ends within a chunk");
      break;
    }
    const Cursor body(from.Take(size));
    if (type == kCompressedChunk || type == kPlainChunk) {
      const std::string why = AddChunk(type, body, max, read.bytes);
      if (!why.empty()) complain(at, why);
    } else if (type <= kReservedEnd) {
      complain(at, "there is a chunk of unknown type " + std::to_string(type));
    }
  }
  return read;
}

std::optional<Bytes> ReadS2Block(ByteView block, uint64_t max) {
  Cursor from(block);
  const uint64_t size = from.Uvarint();
  if (from.failed() || size > max) return std::nullopt;
  return Elements(from.rest()).Read(static_cast<size_t>(size));
}

}  // namespace atrest::stores::jetstream
