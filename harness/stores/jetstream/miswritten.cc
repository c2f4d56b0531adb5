#include "harness/stores/jetstream/miswritten.h"

#include <algorithm>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/cursor.h"

namespace atrest::stores::jetstream {
namespace {

constexpr size_t kChunkHeadBytes = 4;
constexpr size_t kChunkSumBytes = 4;
constexpr size_t kFinalHashBytes = 8;
constexpr size_t kSignatureBytes = 10;
constexpr uint64_t kFullChunkBytes = 1 << 20;  // A server fills every chunk but the last.
constexpr int kCandidatesMax = 64;
// A server that cuts a block short keeps its place in the keystream, and a block has 8 MiB.
constexpr uint64_t kKeystreamLeadMax = 8 << 20;

struct Chunk {
  uint8_t type = 0;
  ByteView body;
  uint64_t expanded = 0;
  size_t end = 0;
  bool is_cut = false;
};

std::optional<Chunk> ChunkAt(ByteView chunks, size_t at) {
  if (chunks.size() - at <= kChunkHeadBytes + kChunkSumBytes) return std::nullopt;
  const uint8_t type = chunks[at];
  if (type != kS2CompressedChunk && type != kS2PlainChunk) return std::nullopt;
  const size_t size = LoadLe32(&chunks[at]) >> 8;
  if (size <= kChunkSumBytes) return std::nullopt;
  const size_t begin = at + kChunkHeadBytes;
  const ByteView body = chunks.subspan(begin, std::min(size, chunks.size() - begin));
  const ByteView data = body.subspan(kChunkSumBytes);
  const uint64_t expanded = type == kS2PlainChunk ? data.size() : Cursor(data).Uvarint();
  if (expanded > kS2ChunkMax) return std::nullopt;
  return Chunk{type, body, expanded, begin + body.size(), body.size() < size};
}

// Returns the size of CHUNKS if there is none. Each candidate uses up one of TRIES.
size_t NextIntactChunk(ByteView chunks, size_t from, int& tries) {
  for (size_t at = from; at < chunks.size() && tries > 0; ++at) {
    const auto chunk = ChunkAt(chunks, at);
    if (!chunk || chunk->is_cut) continue;
    if (chunk->expanded != kFullChunkBytes && chunk->end != chunks.size()) continue;
    --tries;
    Bytes ignored;
    if (AppendS2Chunk(chunk->type, chunk->body, ignored)) return at;
  }
  return chunks.size();
}

bool BeginsWithIntactRecord(ByteView records, const BlockIdentity& block) {
  const uint64_t size = RecordSizeOf(records);
  if (size == 0 || size > records.size()) return false;
  MemorySource source(records.first(static_cast<size_t>(size)));
  BlockWalk walk(source, block.stream, block.number);
  std::optional<FoundMessage> message;
  std::optional<Unread> unread;
  return walk.Next(message, unread) && message && message->is_right;
}

}  // namespace

SalvagedS2 SalvageS2(ByteView file, size_t begin, std::optional<uint64_t> size, uint64_t max) {
  const ByteView chunks = file.first(file.size() - std::min(file.size() - begin, kFinalHashBytes));
  SalvagedS2 salvaged;
  Bytes& bytes = salvaged.stream.bytes;
  size_t at = begin + (BeginsS2Stream(chunks.subspan(begin)) ? kSignatureBytes : 0);
  const auto complain = [&](const char* why) {
    if (!salvaged.stream.why.empty()) return;
    salvaged.stream.why = why;
    salvaged.stream.at = at;
  };
  // Some releases store the compressed size in the header.
  const auto is_complete = [&] {
    return size == bytes.size() + kFinalHashBytes || size == at - begin + kFinalHashBytes;
  };
  for (int tries = kCandidatesMax; at < chunks.size() && !is_complete();) {
    const auto chunk = ChunkAt(chunks, at);
    const size_t before = bytes.size();
    if (before > max) {
      complain("the compressed data exceeds the maximum size");
      at = chunks.size();
    } else if (!chunk) {
      complain("there is no chunk of compressed data");
      const size_t next = NextIntactChunk(chunks, at + 1, tries);
      Append(bytes, chunks.subspan(at, next - at));
      at = next;
    } else if (AppendS2Chunk(chunk->type, chunk->body, bytes)) {
      ++salvaged.chunks;
      at = chunk->end;
    } else {
      complain(chunk->is_cut ? "the compressed data ends within a chunk"
                             : "the checksum of a chunk is wrong");
      if (!chunk->is_cut) bytes.resize(before + static_cast<size_t>(chunk->expanded));
      at = chunk->end;
    }
  }
  if (size && !is_complete())
    complain("the decompressed size does not match the size in the block header");
  salvaged.end = std::min(file.size(), at + kFinalHashBytes);
  Append(bytes, file.subspan(at, salvaged.end - at));
  return salvaged;
}

std::optional<DecodedTail> DecodeTail(ByteView stored, uint64_t offset,
                                      const BlockIdentity& block) {
  if (stored.size() < kRecordBytesMin) return std::nullopt;
  if (BeginsWithIntactRecord(stored, block))
    return DecodedTail{Bytes(stored.begin(), stored.end()), true};
  if (block.seed == nullptr) return std::nullopt;
  Bytes keystream(static_cast<size_t>(offset + kKeystreamLeadMax + kRecordBytesMin));
  Decrypt(*block.seed, 0, keystream);
  const uint32_t first_word = LoadLe32(stored.data());
  Bytes head(kRecordBytesMin);
  int tries = kCandidatesMax;
  for (size_t at = 0; at + head.size() <= keystream.size() && tries > 0; ++at) {
    if (((first_word ^ LoadLe32(&keystream[at])) << 1 >> 1) > stored.size()) continue;
    for (size_t i = 0; i < head.size(); ++i) head[i] = stored[i] ^ keystream[at + i];
    if (RecordSizeOf(head) == 0) continue;
    --tries;
    Bytes records(stored.begin(), stored.end());
    Decrypt(*block.seed, at, records);
    if (BeginsWithIntactRecord(records, block)) return DecodedTail{std::move(records)};
  }
  return std::nullopt;
}

}  // namespace atrest::stores::jetstream
