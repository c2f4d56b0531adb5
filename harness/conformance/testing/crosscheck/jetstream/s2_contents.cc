#include "harness/conformance/testing/crosscheck/jetstream/s2_contents.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace atrest::crosscheck {
namespace {

constexpr std::string_view kS2Identifier("\xff\x06\0\0S2sTwO", 10);
constexpr size_t kS2ChecksumBytes = 4;
constexpr size_t kS2ContentsMax = size_t{256} << 20;

std::string_view TakeFront(std::string_view& input, size_t count) {
  const std::string_view front = input.substr(0, count);
  input.remove_prefix(front.size());
  return front;
}

size_t TakeLittleEndian(std::string_view& input, size_t count) {
  const std::string_view bytes = TakeFront(input, count);
  size_t number = 0;
  for (size_t at = bytes.size(); at-- > 0;) number = number << 8 | static_cast<uint8_t>(bytes[at]);
  return number;
}

// Returns the length of the copy that begins with `tag`. A repeat leaves `offset` unchanged.
size_t TakeS2Copy(size_t tag, std::string_view& block, size_t& offset) {
  if ((tag & 3) != 1) {
    offset = TakeLittleEndian(block, (tag & 3) == 2 ? 2 : 4);
    return (tag >> 2) + 1;
  }
  const size_t code = tag >> 2 & 7;
  const size_t new_offset = (tag >> 5) << 8 | TakeLittleEndian(block, 1);
  if (new_offset != 0) offset = new_offset;
  if (new_offset != 0 || code < 5) return code + 4;
  constexpr size_t kLongRepeatBases[] = {8, 260, 65'540};
  return kLongRepeatBases[code - 5] + TakeLittleEndian(block, code - 4);
}

void AppendS2Block(std::string_view block, std::string& contents) {
  // The block begins with its decoded size as a varint.
  while (TakeLittleEndian(block, 1) >= 0x80) continue;
  size_t offset = 0;
  while (!block.empty() && contents.size() < kS2ContentsMax) {
    const size_t tag = TakeLittleEndian(block, 1);
    if ((tag & 3) == 0) {
      const size_t code = tag >> 2;
      const size_t length = 1 + (code < 60 ? code : TakeLittleEndian(block, code - 59));
      contents += TakeFront(block, length);
      continue;
    }
    const size_t length = TakeS2Copy(tag, block, offset);
    if (offset == 0 || offset > contents.size()) return;
    for (size_t i = 0; i < length; ++i) contents.push_back(contents[contents.size() - offset]);
  }
}

}  // namespace

std::string S2ContentsOf(std::string_view file) {
  enum ChunkType : size_t { kCompressed, kUncompressed };
  file.remove_prefix(std::min(file.find(kS2Identifier), file.size()));
  std::string contents;
  while (!file.empty()) {
    const size_t type = TakeLittleEndian(file, 1);
    const size_t size = TakeLittleEndian(file, 3);
    std::string_view chunk = TakeFront(file, size);
    TakeFront(chunk, kS2ChecksumBytes);
    if (type == kCompressed) AppendS2Block(chunk, contents);
    if (type == kUncompressed) contents += chunk;
  }
  return contents;
}

}  // namespace atrest::crosscheck
