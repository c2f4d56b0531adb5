#include "harness/tools/backup/archive_writer.h"

#include <snappy.h>

#include <algorithm>
#include <numeric>
#include <string_view>
#include <vector>

#include "harness/stores/checksum.h"

namespace atrest::backup {
namespace {

constexpr size_t kTarRecordBytes = 512;
constexpr size_t kTarNameMax = 100;
// A damaged chunk loses all that it holds, so chunks are smaller than the format allows.
constexpr size_t kChunkInputBytes = 256 << 10;
constexpr std::string_view kStreamIdentifier("\xff\x06\0\0S2sTwO", 10);

// Snappy blocks are valid S2 blocks.
Bytes CompressedChunk(ByteView bytes) {
  constexpr size_t kHeadBytes = 8;  // The type, the length and the checksum.
  constexpr uint32_t kUncompressedType = 1;
  constexpr uint32_t kChecksumMask = 0xa282ead8;
  Bytes chunk(kHeadBytes + snappy::MaxCompressedLength(bytes.size()));
  size_t size = 0;
  snappy::RawCompress(AsText(bytes).data(), bytes.size(),
                      reinterpret_cast<char*>(chunk.data() + kHeadBytes), &size);
  const bool is_smaller = size < bytes.size();
  if (!is_smaller) {
    size = bytes.size();
    std::ranges::copy(bytes, chunk.begin() + kHeadBytes);
  }
  chunk.resize(kHeadBytes + size);
  const uint32_t checksum = stores::Checksum(stores::Checksum::kCastagnoli)(bytes);
  StoreLe32(chunk.data(),
            static_cast<uint32_t>(size + 4) << 8 | (is_smaller ? 0 : kUncompressedType));
  StoreLe32(chunk.data() + 4, (checksum >> 15 | checksum << 17) + kChecksumMask);
  return chunk;
}

void StoreOctal(Bytes& header, size_t offset, size_t digits, uint64_t value) {
  for (size_t i = digits; i-- > 0; value >>= 3)
    header[offset + i] = static_cast<uint8_t>('0' + (value & 7));
}

// The time is left at zero, so that the same input gives the same archive.
Bytes UstarHeader(std::string_view name, uint64_t size, char type) {
  Bytes header(kTarRecordBytes);
  std::ranges::copy(name.substr(0, kTarNameMax), header.begin());
  StoreOctal(header, 100, 7, 0600);
  StoreOctal(header, 108, 7, 0);  // The user.
  StoreOctal(header, 116, 7, 0);  // The group.
  StoreOctal(header, 124, 11, size);
  StoreOctal(header, 136, 11, 0);  // The time.
  header[156] = static_cast<uint8_t>(type);
  std::ranges::copy(std::string_view("ustar\00000", 8), header.begin() + 257);
  std::fill_n(header.begin() + 148, 8, ' ');
  StoreOctal(header, 148, 6, std::accumulate(header.begin(), header.end(), uint64_t{0}));
  header[154] = 0;
  return header;
}

void PadAfter(uint64_t size, Bytes& to) {
  to.resize(to.size() + (kTarRecordBytes - size % kTarRecordBytes) % kTarRecordBytes);
}

// A PAX record begins with its own length in decimal.
std::string PaxPathRecord(const std::string& path) {
  const std::string rest = " path=" + path + "\n";
  const size_t estimate = rest.size() + std::to_string(rest.size()).size();
  return std::to_string(rest.size() + std::to_string(estimate).size()) + rest;
}

}  // namespace

ByteView PaddingChunk() { return AsBytes(std::string_view("\xfe\x01\0\0\0", 5)); }

Status ArchiveWriter::Write(ByteView bytes) {
  std::vector<Bytes> chunks((bytes.size() + kChunkInputBytes - 1) / kChunkInputBytes);
  const auto compress = [&](size_t i) {
    const ByteView rest = bytes.subspan(i * kChunkInputBytes);
    chunks[i] = CompressedChunk(rest.first(std::min(rest.size(), kChunkInputBytes)));
  };
  if (chunks.size() == 1) {
    compress(0);
  } else {
    workers_.ForEach(chunks.size(), compress);
  }
  for (Bytes& chunk : chunks) {
    if (!std::exchange(has_begun_, true))
      chunk.insert(chunk.begin(), kStreamIdentifier.begin(), kStreamIdentifier.end());
    ATREST_TRY(output_(chunk));
  }
  return {};
}

Status ArchiveWriter::Flush() { return Write(std::exchange(pending_, {})); }

Status ArchiveWriter::Put(const std::string& path, ByteView bytes) {
  if (path.size() > kTarNameMax) {
    const std::string record = PaxPathRecord(path);
    Append(pending_, UstarHeader("PaxHeader", record.size(), 'x'));
    Append(pending_, AsBytes(record));
    PadAfter(record.size(), pending_);
  }
  Append(pending_, UstarHeader(path, bytes.size(), '0'));
  const bool is_large = bytes.size() >= kChunkInputBytes;
  if (!is_large) Append(pending_, bytes);
  // The first file goes out at once: a server gives up on a restore that stays silent.
  if (is_large || !has_begun_ || pending_.size() >= kChunkInputBytes) ATREST_TRY(Flush());
  if (is_large) ATREST_TRY(Write(bytes));
  PadAfter(bytes.size(), pending_);
  return {};
}

Status ArchiveWriter::Finish() {
  pending_.resize(pending_.size() + 2 * kTarRecordBytes);
  return Flush();
}

}  // namespace atrest::backup
