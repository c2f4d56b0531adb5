// S2, the extension of Snappy that JetStream compresses with. A stream of chunks, each at most
// 4 MiB of what it stands for, with a checksum; a block is the contents of one such chunk.
// Bytes are foreign: no size in them is believed, and MAX bounds what is made of them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "reference/base/bytes.h"

namespace atrest::stores::jetstream {

inline constexpr uint64_t kS2ChunkMax = 4 << 20;
inline constexpr uint8_t kS2CompressedChunk = 0;
inline constexpr uint8_t kS2PlainChunk = 1;

// Appends the contents of one chunk of these two types, and returns whether its checksum is right.
// Of a damaged or cut chunk, it appends what can be decoded.
bool AppendS2Chunk(uint8_t type, ByteView body, Bytes& to);

struct S2Stream {
  Bytes bytes;      // a chunk that cannot be read is zeros, as long as it says to be
  std::string why;  // the first trouble; "" if there was none
  uint64_t at = 0;  // where it was
};
S2Stream ReadS2Stream(ByteView stream, uint64_t max);
bool BeginsS2Stream(ByteView stream);

std::optional<Bytes> ReadS2Block(ByteView block, uint64_t max);

}  // namespace atrest::stores::jetstream
