#include "harness/stores/jetstream/backup_archive.h"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <string_view>
#include <utility>

#include "harness/stores/jetstream/s2.h"

namespace atrest::stores::jetstream {
namespace {

constexpr std::string_view kArchiveMagic = "NATSARC1";
constexpr uint64_t kTarBlockBytes = 512;
constexpr uint64_t kEntryNameMax = 1 << 16;

Status BadArchive(const std::string& why) { return {Code::kCorrupt, why}; }

std::string_view TarText(ByteView header, size_t offset, size_t size) {
  const std::string_view field = AsText(header.subspan(offset, size));
  return field.substr(0, field.find('\0'));
}

std::optional<uint64_t> TarNumber(ByteView header, size_t offset, size_t size) {
  const std::string_view digits = TarText(header, offset, size);
  uint64_t number = 0;
  const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), number, 8);
  return parsed.ec == std::errc() ? std::optional(number) : std::nullopt;
}

bool HasTarChecksum(ByteView header) {
  constexpr size_t kSumAt = 148;
  constexpr size_t kSumBytes = 8;
  const auto sum = [](ByteView bytes) {
    return std::accumulate(bytes.begin(), bytes.end(), uint64_t{0});
  };
  return TarNumber(header, kSumAt, kSumBytes) ==
         sum(header) - sum(header.subspan(kSumAt, kSumBytes)) + kSumBytes * ' ';
}

uint64_t TarPadding(uint64_t size) {
  return (kTarBlockBytes - size % kTarBlockBytes) % kTarBlockBytes;
}

}  // namespace

Status BackupArchive::LoadChunk(uint64_t offset) {
  constexpr uint64_t kChunkHeadBytes = 4;
  constexpr uint64_t kDecompressedMax = 4 << 20;
  const uint64_t left = file_.size() - offset;
  const uint64_t size =
      kChunkHeadBytes +
      (left < kChunkHeadBytes ? 0 : LoadLe32(file_.At(offset, kChunkHeadBytes).data()) >> 8);
  if (size > left) return BadArchive("it is cut off after " + std::to_string(offset) + " bytes");
  S2Stream read = ReadS2Stream(file_.At(offset, static_cast<size_t>(size)), kDecompressedMax);
  ATREST_TRY(file_.status());
  if (!read.why.empty()) return BadArchive(read.why + " at byte " + std::to_string(offset));
  chunk_ = std::move(read.bytes);
  chunk_at_ = offset;
  next_chunk_at_ = offset + size;
  within_ = 0;
  return Status();
}

Status BackupArchive::Seek(const Position& position) {
  ATREST_TRY(LoadChunk(position.chunk));
  return Take(position.within, nullptr);
}

Status BackupArchive::Take(uint64_t size, Bytes* to) {
  while (size > 0) {
    if (within_ == chunk_.size()) ATREST_TRY(LoadChunk(next_chunk_at_));
    const uint64_t part = std::min(size, chunk_.size() - within_);
    if (to != nullptr) Append(*to, ByteView(chunk_).subspan(within_, part));
    within_ += part;
    size -= part;
  }
  return Status();
}

Result<bool> BackupArchive::Begin() {
  constexpr uint64_t kS2HeadBytes = 10;
  const bool is_s2 = file_.size() >= kS2HeadBytes && BeginsS2Stream(file_.At(0, kS2HeadBytes));
  ATREST_TRY(file_.status());
  if (!is_s2) return BadArchive("it is not compressed with S2");
  Bytes magic;
  ATREST_TRY(Take(kArchiveMagic.size(), &magic));
  if (AsText(magic) == kArchiveMagic) return true;
  if (AsText(magic).starts_with("NATSARC"))
    return BadArchive("it has a version that atrest does not know");
  ATREST_TRY(Seek({}));
  return false;
}

// The records of a PAX header have the form "LENGTH KEY=VALUE\n".
Status BackupArchive::TakeExtendedHeader(uint64_t size, std::string& path) {
  if (size > kEntryNameMax) return BadArchive("an extended tar header is too large");
  Bytes records;
  ATREST_TRY(Take(size, &records));
  for (std::string_view rest = AsText(records); !rest.empty();) {
    const std::string_view record = rest.substr(0, rest.find('\n'));
    const std::string_view setting = record.substr(record.find(' ') + 1);
    if (setting.starts_with("path=")) path = setting.substr(setting.find('=') + 1);
    rest.remove_prefix(std::min(rest.size(), record.size() + 1));
  }
  return Status();
}

Result<std::optional<ArchiveEntry>> BackupArchive::NextFile() {
  std::string path;
  for (;;) {  // Each round takes at least one block of the file.
    Bytes header;
    ATREST_TRY(Take(std::exchange(padding_, 0), nullptr));
    ATREST_TRY(Take(kTarBlockBytes, &header));
    if (header == Bytes(kTarBlockBytes)) return std::optional<ArchiveEntry>();
    const auto size = TarNumber(header, 124, 12);
    if (!size || !HasTarChecksum(header)) return BadArchive("a tar header is not valid");
    padding_ = TarPadding(*size);
    const uint8_t type = header[156];
    if (type == 'x') {
      ATREST_TRY(TakeExtendedHeader(*size, path));
    } else if (type == '0' || type == '\0') {
      const std::string prefix(TarText(header, 345, 155));
      if (path.empty()) path = (prefix.empty() ? "" : prefix + "/").append(TarText(header, 0, 100));
      return std::optional(ArchiveEntry{path, *size});
    } else if (type == '5' && *size == 0) {
      path.clear();
    } else {
      return Status(Code::kInvalid, "it contains a link or another special file");
    }
  }
}

Result<uint64_t> BackupArchive::TakeUvarint() {
  uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    ATREST_TRY(Take(1, nullptr));
    const uint64_t byte = chunk_[within_ - 1];
    value |= (byte & 0x7F) << shift;
    if (byte < 0x80) return value;
  }
  return BadArchive("a number is too long");
}

Result<std::optional<ArchiveEntry>> BackupArchive::NextMessage() {
  constexpr uint64_t kContentsMax = 64 << 20;
  ArchiveEntry entry;
  ATREST_ASSIGN(const uint64_t name_size, TakeUvarint());
  ATREST_ASSIGN(const uint64_t time, TakeUvarint());
  ATREST_ASSIGN(entry.sequence, TakeUvarint());
  ATREST_ASSIGN(entry.header_size, TakeUvarint());
  ATREST_ASSIGN(const uint64_t payload_size, TakeUvarint());
  if (name_size >= kEntryNameMax || std::max(entry.header_size, payload_size) > kContentsMax)
    return BadArchive("an entry is too large");
  if (name_size == 0 && entry.sequence == 0) return std::optional<ArchiveEntry>();
  entry.timestamp_ns = static_cast<int64_t>(time >> 1 ^ (~(time & 1) + 1));
  entry.size = entry.header_size + payload_size;
  Bytes name;
  ATREST_TRY(Take(name_size, &name));
  entry.name = AsText(name);
  return std::optional(std::move(entry));
}

}  // namespace atrest::stores::jetstream
