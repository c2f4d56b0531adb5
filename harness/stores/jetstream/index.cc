#include "harness/stores/jetstream/index.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/stores/jetstream/named_hash.h"
#include "reference/base/utf8.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint8_t kIndexMagic = 11;
constexpr uint8_t kIndexVersionMax = 4;
constexpr uint8_t kMagic = 22;
constexpr uint8_t kBlockVersion = 1;
constexpr size_t kHashBytesOfIndex = 8;

Bytes Copied(ByteView bytes) { return Bytes(bytes.begin(), bytes.end()); }

bool IsValidInIndex(std::string_view subject) {
  if (subject.starts_with('.') || subject.ends_with('.')) return false;
  while (!subject.empty()) {
    const char first = subject.front();
    const size_t length = (first & 0x80) == 0 ? 1 : Utf8Length(subject);
    if (length == 0 || first == '\0' || (first == '.' && subject.starts_with(".."))) return false;
    if (length == 3 && subject.starts_with("\xEF\xBF\xBD")) return false;
    subject.remove_prefix(length);
  }
  return true;
}

BlockIndex ReadBlock(Cursor& from, uint8_t version, int64_t base_time) {
  BlockIndex block;
  block.number = from.Uvarint();
  block.bytes = from.Uvarint();
  block.first.sequence = from.Uvarint();
  block.first.timestamp_ns = Plus(base_time, from.Varint());
  block.last.sequence = from.Uvarint();
  block.last.timestamp_ns = Plus(base_time, from.Varint());
  const uint64_t deleted = from.Uvarint();
  if (version >= 2) block.with_ttl = from.Uvarint();
  if (version >= 3) block.scheduled = from.Uvarint();
  if (deleted > 0 && !block.deleted.Read(from)) from.Fail();
  return block;
}

void ReadIndexHead(Cursor& from, StreamIndex& index) {
  const uint64_t magic = from.Le(1);
  index.version = static_cast<uint8_t>(from.Le(1));
  if (magic != kIndexMagic || index.version == 0 || index.version > kIndexVersionMax) from.Fail();
  index.messages = from.Uvarint();
  index.bytes = from.Uvarint();
  index.first.sequence = from.Uvarint();
  index.first.timestamp_ns = from.Varint();
  index.last.sequence = from.Uvarint();
  index.last.timestamp_ns = from.Varint();
  index.subject_count = from.Uvarint();
}

void ReadSubject(Cursor& from, StreamIndex& index) {
  SubjectIndex subject;
  const std::string_view name = AsText(from.Take(from.Uvarint()));
  subject.messages = from.Uvarint();
  subject.first_block = from.Uvarint();
  const bool has_last = index.version >= 4 || subject.messages > 1;
  subject.last_block = has_last ? from.Uvarint() : subject.first_block;
  index.most_per_subject = std::max(index.most_per_subject, subject.messages);
  index.subject_messages += subject.messages;
  index.has_invalid_subject = index.has_invalid_subject || !IsValidInIndex(name);
  const bool has_gaps = index.messages <= index.last.sequence - index.first.sequence;
  if (has_gaps && subject.first_block > 1 && index.subject_starts.size() < kSubjectStartsMax)
    index.subject_starts.push_back({HashOfSubject(name), subject.first_block});
  if (index.subjects.size() == kSubjectsMax) return;
  subject.subject = name;
  index.subjects.push_back(std::move(subject));
}

}  // namespace

uint64_t HashOfSubject(std::string_view subject) {
  static const NamedHash kHash("subject");
  return kHash(AsBytes(subject));
}

bool BlockIndex::IsRemoved(uint64_t sequence) const {
  return sequence < first.sequence || deleted.Contains(sequence);
}

const BlockIndex* StreamIndex::Find(uint64_t block) const {
  const auto found = std::ranges::lower_bound(blocks, block, {}, &BlockIndex::number);
  return found == blocks.end() || found->number != block ? nullptr : &*found;
}

void StreamIndexReader::ReadSubjects(size_t margin) {
  if (has_failed_ || unread_.size() < margin) return;
  Cursor from(unread_);
  if (!std::exchange(has_head_, true)) {
    is_later_version_ =
        unread_.size() >= 2 && unread_[0] == kIndexMagic && unread_[1] > kIndexVersionMax;
    ReadIndexHead(from, index_);
    subjects_left_ = index_.subject_count;
  }
  for (; subjects_left_ > 0 && !from.failed() && from.left() >= margin; --subjects_left_)
    ReadSubject(from, index_);
  has_failed_ = from.failed();
  unread_.erase(unread_.begin(), unread_.begin() + static_cast<std::ptrdiff_t>(from.at()));
}

bool StreamIndexReader::Add(ByteView piece) {
  constexpr size_t kSubjectEntryMax = 1 << 17;  // A record has 16 bits for the size of its subject.
  constexpr size_t kBlockTableBytesMax = 128 << 20;
  if (subjects_left_ == 0 && unread_.size() > kBlockTableBytesMax)
    has_failed_ = is_too_large_ = true;
  if (!has_failed_) Append(unread_, piece);
  ReadSubjects(kSubjectEntryMax);
  return !has_failed_;
}

std::optional<StreamIndex> StreamIndexReader::Finish() {
  ReadSubjects(0);
  if (has_failed_) return std::nullopt;
  std::ranges::sort(index_.subject_starts, {}, &SubjectStart::subject_hash);
  Cursor from(unread_);
  StreamIndex index = std::move(index_);
  constexpr uint64_t kIndexedBlocksMax = 2'000'000;
  const uint64_t blocks = from.Uvarint();
  for (uint64_t i = 0; i < blocks && !from.failed(); ++i) {
    is_too_large_ = i == kIndexedBlocksMax;
    if (is_too_large_) return std::nullopt;
    index.blocks.push_back(ReadBlock(from, index.version, index.first.timestamp_ns));
  }
  // As servers write them; a damaged index may not.
  std::ranges::stable_sort(index.blocks, {}, &BlockIndex::number);
  index.last_block = from.Uvarint();
  index.last_hash = Copied(from.Take(kHashBytesOfIndex));
  if (from.failed()) return std::nullopt;
  return index;
}

std::optional<StreamIndex> ReadStreamIndex(ByteView file) {
  StreamIndexReader reader;
  reader.Add(file);
  return reader.Finish();
}

std::optional<BlockIndex> ReadBlockIndex(uint64_t number, ByteView file) {
  Cursor from(file);
  const uint64_t magic = from.Le(1);
  if (magic != kMagic || from.Le(1) != kBlockVersion) return std::nullopt;
  BlockIndex block;
  block.number = number;
  block.messages = from.Uvarint();
  block.bytes = from.Uvarint();
  block.first.sequence = from.Uvarint();
  block.first.timestamp_ns = from.Varint();
  block.last.sequence = from.Uvarint();
  block.last.timestamp_ns = from.Varint();
  const uint64_t deleted = from.Uvarint();
  block.last_hash = Copied(from.Take(kHashBytesOfIndex));
  std::vector<uint64_t> sequences;
  block.is_consistent = block.messages == block.last.sequence - block.first.sequence + 1 - deleted;
  for (uint64_t i = 0; i < deleted && from.left() > 0; ++i) {
    sequences.push_back(block.first.sequence + from.Uvarint());
  }
  const uint64_t span = block.last.sequence - block.first.sequence + 1;
  const bool is_cut = sequences.size() < deleted && block.messages + sequences.size() < span;
  if (from.failed() || (is_cut && block.is_consistent)) return std::nullopt;
  std::ranges::sort(sequences);
  for (const uint64_t sequence : sequences) block.deleted.Add(sequence);
  return block;
}

}  // namespace atrest::stores::jetstream
