#include "harness/stores/jetstream/s2.h"

#include <algorithm>
#include <cstring>

#include "harness/stores/checksum.h"
#include "harness/stores/jetstream/cursor.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint32_t kCastagnoli = 0x82F63B78;
constexpr char kBegin[] = "\xff\x06\0\0S2sTwO";
constexpr size_t kBeginBytes = sizeof kBegin - 1;
constexpr uint8_t kReservedEnd = 0x7F;  // the last type that must not be passed over

struct Copy {
  uint64_t offset = 0;
  uint64_t length = 0;
};

// The elements of one block: literals, and copies of what was there before.
class Elements {
 public:
  // Appends to OUT, up to the size END.
  Elements(ByteView from, Bytes& out, size_t end)
      : from_(from), out_(out), begin_(out.size()), at_(out.size()), end_(end) {}

  // Returns whether the block is valid. If it is not, OUT has what precedes the mistake.
  bool Read() {
    out_.resize(end_);
    bool is_right = true;
    while (is_right && from_.left() > 0) {
      ReadShortElements();
      if (from_.left() == 0) break;
      const auto tag = static_cast<uint8_t>(from_.Le(1));
      is_right = (tag & 3) == 0 ? Literal(tag >> 2) : Repeat(CopyOf(tag));
    }
    out_.resize(at_);
    return is_right && at_ == end_;
  }
  // Whether Read has stopped at an element that only lacked the room.
  bool is_full() const { return is_full_; }

 private:
  // Most elements are short. Away from both ends they are copied in pieces of a fixed size, which
  // is several times as fast. This stops before any other element, including an invalid one.
  void ReadShortElements() {
    constexpr size_t kStep = 16;
    constexpr size_t kCopyMax = 64;
    const ByteView input = from_.rest();
    uint8_t* const out = out_.data();
    const size_t begin = begin_;
    const size_t end = end_;
    size_t used = 0;
    size_t at = at_;
    uint64_t last = last_;
    while (input.size() - used > kStep && end - at >= kCopyMax + kStep) {
      const uint8_t* const element = input.data() + used;
      const size_t tag = element[0];
      const size_t kind = tag & 3;
      const size_t length = kind == 1 ? 4 + tag / 4 % 8 : 1 + tag / 4;
      if (kind == 0) {
        if (length > kStep) break;
        std::memcpy(out + at, element + 1, kStep);
        used += 1 + length;
        at += length;
        continue;
      }
      size_t offset = LoadLe32(element + 1);
      if (kind == 1) offset = tag / 32 << 8 | (offset & 0xff);
      if (kind == 2) offset &= 0xffff;
      if (offset == 0 || offset > at - begin) break;
      // A pattern that is shorter than a step doubles with each round.
      for (size_t i = at, distance = offset; i < at + length;) {
        std::memmove(out + i, out + i - distance, kStep);
        i += std::min(distance, kStep);
        if (distance < kStep) distance *= 2;
      }
      used += kind == 3 ? 5 : 1 + kind;
      at += length;
      last = offset;
    }
    from_.Take(used);
    at_ = at;
    last_ = last;
  }

  bool Literal(uint64_t code) {
    constexpr uint64_t kInline = 60;
    const uint64_t length = 1 + (code < kInline ? code : from_.Le(code - kInline + 1));
    is_full_ = length > end_ - at_ && length <= from_.left();
    if (length > end_ - at_) return false;
    const ByteView bytes = from_.Take(std::min<uint64_t>(length, from_.left()));
    std::ranges::copy(bytes, out_.data() + at_);
    at_ += bytes.size();
    return bytes.size() == length;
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

  bool Repeat(const Copy& copy) {
    if (from_.failed() || copy.offset == 0 || copy.offset > at_ - begin_) return false;
    is_full_ = copy.length > end_ - at_;
    if (is_full_) return false;
    // A copy may overlap its source, whose pattern then doubles with each round.
    const size_t source = at_ - copy.offset;
    for (const size_t end = at_ + copy.length; at_ < end;) {
      const size_t part = std::min(end - at_, at_ - source);
      std::memcpy(out_.data() + at_, out_.data() + source, part);
      at_ += part;
    }
    last_ = copy.offset;
    return true;
  }

  Cursor from_;
  Bytes& out_;
  const size_t begin_;
  size_t at_;
  const size_t end_;
  uint64_t last_ = 0;
  bool is_full_ = false;
};

uint32_t ChecksumOf(ByteView bytes) {
  static const Checksum kChecksum(kCastagnoli);
  const uint32_t sum = kChecksum(bytes);
  return (sum >> 15 | sum << 17) + 0xA282EAD8;
}

// Adds what BODY stands for; why it could not, or "".
std::string AddChunk(uint8_t type, ByteView body, uint64_t max, Bytes& to) {
  if (body.size() < 4) return "a chunk is too short for its checksum";
  const ByteView rest = body.subspan(4);
  const uint64_t size = type == kS2PlainChunk ? rest.size() : Cursor(rest).Uvarint();
  const size_t before = to.size();
  if (size > std::min(kS2ChunkMax, max - before)) return "a chunk exceeds the maximum size";
  if (AppendS2Chunk(type, body, to)) return "";
  to.resize(before);
  to.resize(before + size);
  return "the checksum of a chunk is wrong";
}

}  // namespace

bool AppendS2Chunk(uint8_t type, ByteView body, Bytes& to) {
  Cursor from(body);
  const uint64_t checksum = from.Le(4);
  const uint64_t size = type == kS2PlainChunk ? from.left() : from.Uvarint();
  const size_t begin = to.size();
  if (from.failed() || size > kS2ChunkMax) return false;
  if (type == kS2PlainChunk) {
    Append(to, from.rest());
  } else if (!Elements(from.rest(), to, begin + size).Read()) {
    return false;
  }
  return ChecksumOf(ByteView(to).subspan(begin)) == checksum;
}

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
    const ByteView body = from.Take(size);
    if (type == kS2CompressedChunk || type == kS2PlainChunk) {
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
  // Ciphertext often claims megabytes and fails at once, so the room grows only as it is used.
  constexpr uint64_t kGrowth = 16;
  for (uint64_t room = kGrowth * kGrowth;; room *= kGrowth) {
    Bytes bytes;
    Elements elements(from.rest(), bytes, static_cast<size_t>(std::min(room, size)));
    if (elements.Read() && room >= size) return bytes;
    if (room >= size || !elements.is_full()) return std::nullopt;
  }
}

}  // namespace atrest::stores::jetstream
