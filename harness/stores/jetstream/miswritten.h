// Decodes the blocks that a defect of a server has written in a form that no server reads
// (docs/reference/formats.md). The results are candidates: BlockWalk verifies each record.
// Bytes are foreign, and all searches are bounded. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/stores/jetstream/s2.h"
#include "harness/stores/jetstream/sealed_file.h"

namespace atrest::stores::jetstream {

// What the checksums of a block depend on, and the seed of its key file, which may be null.
struct BlockIdentity {
  std::string stream;
  uint64_t number = 0;
  const Seed* seed = nullptr;
};

struct SalvagedS2 {
  S2Stream stream;    // Its bytes end with the hash that follows the chunks.
  size_t end = 0;     // In the file, after that hash.
  size_t chunks = 0;  // The number of intact ones.
};

// Decompresses the S2 stream that begins at BEGIN in FILE. SIZE is the size in the block's header,
// if it has one. Unlike ReadS2Stream, this keeps what it can decode of a damaged chunk. It also
// keeps bytes that are no chunk as they are, and goes on at the next intact chunk.
SalvagedS2 SalvageS2(ByteView file, size_t begin, std::optional<uint64_t> size, uint64_t max);

struct DecodedTail {
  Bytes records;
  bool is_plaintext = false;
};

// Decodes STORED, the bytes of a block from OFFSET to its end, if they begin with an intact record
// in plaintext or under any nearby part of the block's keystream.
std::optional<DecodedTail> DecodeTail(ByteView stored, uint64_t offset, const BlockIdentity& block);

}  // namespace atrest::stores::jetstream
