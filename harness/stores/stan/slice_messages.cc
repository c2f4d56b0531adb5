#include "harness/stores/stan/slice_messages.h"

#include <algorithm>
#include <utility>

#include "harness/stores/stan/contents.h"

namespace atrest::stores {
namespace {

// The records of an index by the offset they name; of several for one offset, the last.
class IndexByOffset {
 public:
  // ENTRIES are borrowed. Those of an undamaged index are in order as they are.
  explicit IndexByOffset(const std::vector<IndexEntry>& entries) : entries_(entries) {
    if (std::ranges::is_sorted(entries, {}, &IndexEntry::offset)) return;
    sorted_ = entries;
    std::ranges::stable_sort(sorted_, {}, &IndexEntry::offset);
    entries_ = sorted_;
  }

  std::vector<uint64_t> Offsets() const {
    std::vector<uint64_t> offsets;
    offsets.reserve(entries_.size());
    for (const IndexEntry& entry : entries_) offsets.push_back(entry.offset);
    return offsets;
  }

  // REQUIRES: RECORD lies behind the one before.
  const IndexEntry* EntryOf(const Frame& record) {
    while (passed_ < entries_.size() && entries_[passed_].offset <= record.offset) ++passed_;
    if (passed_ == 0 || entries_[passed_ - 1].offset != record.offset) return nullptr;
    return &entries_[passed_ - 1];
  }

  // REQUIRES: the same.
  IndexState Compare(const Frame& record, const Message& message) {
    const IndexEntry* entry = EntryOf(record);
    if (entry == nullptr) return IndexState::kMissing;
    const bool agrees = entry->sequence == message.sequence &&
                        entry->timestamp == message.timestamp_ns &&
                        entry->size == record.payload.size();
    return agrees ? IndexState::kAgrees : IndexState::kDiffers;
  }

 private:
  std::vector<IndexEntry> sorted_;
  std::span<const IndexEntry> entries_;
  size_t passed_ = 0;
};

// What of an index is damage and what is padding, as docs/reference/json.md has it.
void Account(Source& file, const Checksum& checksum, const Strays& strays, Slice& slice,
             DamageList& damage) {
  for (const Stray& stray : strays) {
    if (stray.kind == Stray::Kind::kVersion) {
      damage.push_back({0, stray.bytes, DamageKind::kVersion, WrongVersion(file)});
    } else if (stray.bytes < kIndexRecordBytes) {
      damage.push_back({stray.offset, stray.bytes, DamageKind::kIndex,
                        std::to_string(stray.bytes) + " bytes are left for an index record"});
    } else if (stray.kind == Stray::Kind::kPadding) {
      slice.index_padding = stray.bytes;
    } else {
      const ByteView record = file.At(stray.offset, kIndexRecordBytes);
      damage.push_back({stray.offset, stray.bytes, DamageKind::kIndex,
                        WrongChecksum(LoadLe32(&record[kIndexRecordBytes - 4]),
                                      checksum(record.first(kIndexRecordBytes - 4)))});
    }
  }
}

// Damage for each index record that names an offset at which no record was read. READ: the offsets
// at which there was one, ascending.
void AddAstray(const std::vector<IndexEntry>& entries, const std::vector<uint64_t>& read,
               Slice& slice, DamageList& damage) {
  if (std::ranges::equal(entries, read, {}, &IndexEntry::offset)) return;
  for (const IndexEntry& entry : entries) {
    if (std::ranges::binary_search(read, entry.offset)) continue;
    slice.lost.push_back(entry.sequence);
    damage.push_back(
        {entry.position, kIndexRecordBytes, DamageKind::kIndex,
         "it names offset " + std::to_string(entry.offset) + ", where no record was read"});
  }
}

}  // namespace

ChannelKeys::ChannelKeys(const std::vector<Secret>& keys, const std::string& channel) {
  for (const Secret& key : keys) {
    openers_.emplace_back(Derive(Derivation::kChannel, AsText(key.view()), channel));
  }
}

void ChannelKeys::Look(std::optional<ByteView> data, bool keep_payload, StoredMessage& message) {
  const ByteView stored = data.value_or(ByteView());
  message.cipher = SealedWith(stored);
  message.nonce = {};
  message.opened_by.clear();
  message.plaintext_size.reset();
  message.payload.reset();
  message.inner_layer = InnerLayer::kNone;
  if (!message.cipher) {
    if (keep_payload) message.payload = Bytes(stored.begin(), stored.end());
    return;
  }
  message.nonce = NonceOf(stored);
  for (size_t i = 0; i < openers_.size(); ++i) {
    if (!openers_[i].OpenInto(stored, plain_)) continue;
    message.opened_by.push_back(i + 1);
    if (message.plaintext_size) continue;
    message.plaintext_size = plain_.size();
    if (keep_payload) message.payload = plain_;
    message.inner_layer = RemoveInnerLayers(openers_, message.place.sequence, plain_);
  }
}

std::optional<Bytes> ChannelKeys::Open(ByteView data, size_t& by) {
  for (size_t i = 0; i <= openers_.size(); ++i) {
    const size_t at = i == 0 ? last_ : i - 1;
    if (at >= openers_.size() || (i > 0 && at == last_)) continue;
    auto opened = openers_[at].Open(data);
    if (!opened) continue;
    last_ = by = at;
    return opened;
  }
  return std::nullopt;
}

std::optional<Bytes> ChannelKeys::OpenAllLayers(ByteView data, size_t& by) {
  std::optional<Bytes> payload = Open(data, by);
  if (payload) RemoveInnerLayers(openers_, /*sequence=*/0, *payload);
  return payload;
}

void ReadSlice(const SliceFiles& files, const Checksum& checksum, ChannelKeys& keys,
               bool keep_payloads, SliceFindings& findings) {
  Slice& slice = findings.slices.emplace_back();
  slice.number = files.number;
  slice.data_size = files.data.size();
  IndexFile index;
  if (files.index != nullptr) {
    slice.index_size = files.index->size();
    ReadIndex(*files.index, checksum, index);
    Account(*files.index, checksum, index.strays, slice, findings.index_damage);
  }
  slice.index_records = index.entries.size();

  IndexByOffset by_offset(index.entries);
  std::vector<uint64_t> read;
  read.reserve(index.entries.size());
  RecordWalk walk(files.data, Framing::kUntyped, checksum, findings.data_damage,
                  by_offset.Offsets());
  StoredMessage stored;  // one for all that are not kept
  while (const auto record = walk.Next()) {
    read.push_back(record->offset);
    Result<Message> decoded = DecodeMessage(record->payload);
    if (!decoded.ok()) {
      if (const IndexEntry* entry = by_offset.EntryOf(*record)) {
        slice.garbled.push_back(entry->sequence);
      } else {
        ++slice.garbled_without_index;
      }
      if (!record->is_right()) continue;
      findings.data_damage.push_back(
          DamageOf(*record, DamageKind::kUndecodable, decoded.status().message()));
      continue;
    }
    Message& message = decoded.value();
    stored.place = {files.number, record->offset, message.sequence};
    stored.record_size = static_cast<uint32_t>(record->payload.size());
    stored.timestamp_ns = message.timestamp_ns;
    stored.crc_ok = record->is_right();
    stored.index = by_offset.Compare(*record, message);
    if (!stored.crc_ok && stored.index == IndexState::kDiffers)
      slice.garbled.push_back(by_offset.EntryOf(*record)->sequence);
    stored.data_size = message.data ? std::optional<uint64_t>(message.data->size()) : std::nullopt;
    keys.Look(message.data, keep_payloads, stored);
    stored.subject = std::move(message.subject);
    stored.reply = std::move(message.reply);
    if (!findings.keeps || findings.keeps(stored))
      findings.messages.push_back(std::exchange(stored, {}));
  }
  slice.records = read.size();
  slice.data_padding = walk.padding();
  AddAstray(index.entries, read, slice, findings.index_damage);
}

Bytes DataOf(Source& file, const StoredMessage& message) {
  const uint64_t begin = message.place.offset + kFrameHeaderBytes;
  if (begin + message.record_size > file.size()) return {};  // it became shorter since
  const auto record = DecodeMessage(file.At(begin, message.record_size));
  if (!record.ok() || !record.value().data) return {};
  return {record.value().data->begin(), record.value().data->end()};
}

}  // namespace atrest::stores
