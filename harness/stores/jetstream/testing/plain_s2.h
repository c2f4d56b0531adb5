// Makes S2 streams for tests, without compressing anything.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/stores/checksum.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::stores::jetstream {

inline Bytes PlainS2(ByteView contents, size_t chunk_bytes) {
  static const Checksum kCastagnoliSum(0x82F63B78);
  Bytes stream = {0xFF, 6, 0, 0, 'S', '2', 's', 'T', 'w', 'O'};
  while (!contents.empty()) {
    const ByteView chunk = contents.first(std::min(contents.size(), chunk_bytes));
    const uint32_t sum = kCastagnoliSum(chunk);
    stream.resize(stream.size() + 8);
    StoreLe32(&stream[stream.size() - 8],
              static_cast<uint32_t>(kS2PlainChunk | (chunk.size() + 4) << 8));
    StoreLe32(&stream[stream.size() - 4], (sum >> 15 | sum << 17) + 0xA282EAD8);
    Append(stream, chunk);
    contents = contents.subspan(chunk.size());
  }
  return stream;
}

}  // namespace atrest::stores::jetstream
