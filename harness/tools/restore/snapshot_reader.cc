#include "harness/tools/restore/snapshot_reader.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/cursor.h"
#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/s2.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

constexpr uint64_t kSnapshotEntryMax = 256 << 20;

Status BadSnapshot(const std::string& why) {
  return {Code::kIo, "the server's snapshot of the stream is not valid: " + why};
}

std::optional<uint64_t> NumberAtStart(std::string_view text, int base) {
  uint64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return parsed.ec == std::errc() ? std::optional(number) : std::nullopt;
}

}  // namespace

Status SnapshotReader::Add(ByteView bytes) {
  constexpr size_t kChunkHeadBytes = 4;
  constexpr uint8_t kFirstSkippedType = 0x80;
  Append(compressed_, bytes);
  ByteView rest = compressed_;
  while (rest.size() >= kChunkHeadBytes) {
    const size_t size = kChunkHeadBytes + (LoadLe32(rest.data()) >> 8);
    if (size > rest.size()) break;
    const uint8_t type = rest.front();
    const ByteView body = rest.subspan(kChunkHeadBytes, size - kChunkHeadBytes);
    rest = rest.subspan(size);
    if (type >= kFirstSkippedType) continue;
    if (type > stores::jetstream::kS2PlainChunk ||
        !stores::jetstream::AppendS2Chunk(type, body, entries_)) {
      return BadSnapshot("a chunk is damaged");
    }
    ATREST_TRY(TakeEntries());
  }
  compressed_.erase(compressed_.begin(), compressed_.end() - std::ssize(rest));
  return {};
}

Status SnapshotReader::TakeEntries() {
  constexpr std::string_view kMagic = "NATSARC1";
  ByteView rest = entries_;
  if (format_ == Format::kUnknown) {
    if (rest.size() < kMagic.size()) return {};
    format_ = AsText(rest).starts_with(kMagic) ? Format::kMessages : Format::kFiles;
    if (format_ == Format::kMessages) skipped_ = kMagic.size();
  }
  while (!has_ended_ && !rest.empty()) {
    size_t taken = std::min<uint64_t>(skipped_, rest.size());
    skipped_ -= taken;
    if (taken == 0) {
      ATREST_ASSIGN(taken, format_ == Format::kFiles ? TakeFile(rest) : TakeMessage(rest));
    }
    if (taken == 0) break;
    rest = rest.subspan(taken);
  }
  entries_.erase(entries_.begin(), entries_.end() - (has_ended_ ? 0 : std::ssize(rest)));
  return {};
}

// The names that matter here are short, so extended headers are skipped like any other file.
Result<size_t> SnapshotReader::TakeFile(ByteView bytes) {
  constexpr size_t kHeaderBytes = 512;
  constexpr std::string_view kBlockFolder = "msgs/";
  if (bytes.size() < kHeaderBytes) return size_t{0};
  const std::string_view header = AsText(bytes.first(kHeaderBytes));
  has_ended_ = header.find_first_not_of('\0') == std::string_view::npos;
  if (has_ended_) return kHeaderBytes;
  const std::string_view name = header.substr(0, header.find('\0'));
  const auto size = NumberAtStart(header.substr(124, 12), 8);
  if (!size || header.substr(257, 5) != "ustar") return BadSnapshot("its format is unknown");
  if (name == "errors.txt") return BadSnapshot("the server failed while it read the stream");
  const uint64_t padding = (kHeaderBytes - *size % kHeaderBytes) % kHeaderBytes;
  if (name == "msgs/index.db" && !is_all_read() && *size <= kSnapshotEntryMax) {
    if (bytes.size() - kHeaderBytes < *size) return size_t{0};
    TakeIndex(bytes.subspan(kHeaderBytes, *size));
  }
  if (header[156] != '0' || !name.starts_with(kBlockFolder) || !name.ends_with(".blk")) {
    skipped_ = *size + padding;
    return kHeaderBytes;
  }
  const auto number = NumberAtStart(name.substr(kBlockFolder.size()), 10);
  if (!number || *size > kSnapshotEntryMax) return BadSnapshot("a block is not valid");
  if (bytes.size() - kHeaderBytes < *size) return size_t{0};
  ATREST_TRY(VisitBlock(bytes.subspan(kHeaderBytes, *size), *number));
  skipped_ = padding;
  return size_t{kHeaderBytes + *size};
}

Status SnapshotReader::VisitBlock(ByteView records, uint64_t number) {
  stores::MemorySource source(records);
  stores::jetstream::BlockWalk walk(source, stream_, number);
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  for (bool is_first = true; walk.Next(message, unread);) {
    if (!message || !message->is_right) unread_blocks_.try_emplace(number);
    if (!message || !message->is_right || message->kind != stores::FoundKind::kMessage) continue;
    if (std::exchange(is_first, false)) block_starts_.push_back(message->sequence);
    ATREST_TRY(visit_(*message));
  }
  return {};
}

// The index follows the blocks. A server never loads a block that has only removed messages.
void SnapshotReader::TakeIndex(ByteView file) {
  constexpr size_t kChecksumBytes = 8;
  if (file.size() < kChecksumBytes) return;
  const auto index = stores::jetstream::ReadStreamIndex(file.first(file.size() - kChecksumBytes));
  if (!index) return;
  for (const stores::jetstream::BlockIndex& block : index->blocks) {
    if (block.bytes == 0) unread_blocks_.erase(block.number);
    if (!unread_blocks_.contains(block.number)) continue;
    // Limits remove the oldest messages, so the last one is the most likely to be still there.
    uint64_t last = block.last.sequence;
    while (last > block.first.sequence && block.deleted.Contains(last)) --last;
    unread_blocks_[block.number] = last;
  }
}

std::vector<uint64_t> SnapshotReader::SequencesInUnreadBlocks() const {
  std::vector<uint64_t> sequences;
  for (const auto& [number, sequence] : unread_blocks_) {
    if (sequence != 0) sequences.push_back(sequence);
  }
  return sequences;
}

Result<size_t> SnapshotReader::TakeMessage(ByteView bytes) {
  constexpr size_t kHeadBytesMax = 50;
  stores::jetstream::Cursor from(bytes);
  const uint64_t subject_size = from.Uvarint();
  message_.timestamp_ns = from.Varint();
  message_.sequence = from.Uvarint();
  const uint64_t header_size = from.Uvarint();
  const uint64_t payload_size = from.Uvarint();
  if (from.failed() && bytes.size() < kHeadBytesMax) return size_t{0};
  if (from.failed() || std::max({subject_size, header_size, payload_size}) > kSnapshotEntryMax)
    return BadSnapshot("an entry is too large");
  if (from.left() < subject_size + header_size + payload_size) return size_t{0};
  message_.subject = AsText(from.Take(subject_size));
  message_.header = from.Take(header_size);
  message_.payload = from.Take(payload_size);
  has_ended_ = subject_size == 0 && message_.sequence == 0;
  if (message_.sequence != 0) ATREST_TRY(visit_(message_));
  return static_cast<size_t>(from.at());
}

Status SnapshotReader::Finish() const {
  return has_ended_ ? Status() : BadSnapshot("it ends too early");
}

}  // namespace atrest::restore
