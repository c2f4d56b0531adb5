#include "harness/conformance/oracles/disk/inflate.h"

#include <zlib.h>

#include <algorithm>
#include <array>

#include "reference/base/check.h"

namespace atrest::disktruth {

Inflated Inflate(ByteView bytes, size_t limit) {
  constexpr int kRawDeflate = -15;
  z_stream stream = {};
  ATREST_CHECK(inflateInit2(&stream, kRawDeflate) == Z_OK);
  stream.next_in = const_cast<uint8_t*>(bytes.data());  // zlib declares it so, and only reads
  stream.avail_in = static_cast<uInt>(std::min<size_t>(bytes.size(), UINT32_MAX));
  Inflated inflated;
  std::array<uint8_t, 1 << 14> piece;
  int outcome = Z_OK;
  while (outcome == Z_OK && inflated.bytes.size() < limit) {
    const size_t room = std::min(limit - inflated.bytes.size(), piece.size());
    stream.next_out = piece.data();
    stream.avail_out = static_cast<uInt>(room);
    outcome = inflate(&stream, Z_NO_FLUSH);
    // What came before an error is there, too.
    inflated.bytes.insert(inflated.bytes.end(), piece.data(), stream.next_out);
  }
  inflated.goes_on = outcome != Z_STREAM_END && outcome != Z_DATA_ERROR && stream.avail_in == 0;
  inflateEnd(&stream);
  return inflated;
}

CompressedParts CompressedStreams(ByteView bytes, size_t from) {
  constexpr size_t kGzipHeader = 10;
  constexpr uint8_t kNameFlag = 8;
  CompressedParts streams;
  for (size_t at = from; at + 2 < bytes.size(); ++at) {
    const uint8_t first = bytes[at];
    const uint8_t second = bytes[at + 1];
    if (first == 0x78 && (first * 256 + second) % 31 == 0) streams.push_back(at + 2);
    if (first != 0x1F || second != 0x8B || bytes[at + 2] != 8) continue;
    if (at + kGzipHeader >= bytes.size()) continue;
    size_t begin = at + kGzipHeader;
    if (bytes[at + 3] == kNameFlag) {
      while (begin < bytes.size() && bytes[begin] != 0) ++begin;
      ++begin;
    }
    if (begin < bytes.size()) streams.push_back(begin);
  }
  return streams;
}

}  // namespace atrest::disktruth
