#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/channel_reading.h"
#include "harness/stores/stan/contents.h"

namespace atrest::stores {
namespace {

// What the first pass over a slice keeps of a record.
struct RecordPlace {
  uint64_t sequence = 0;
  uint64_t offset = 0;
  uint32_t size = 0;
  bool crc_ok = false;
  bool is_indexed = false;
};

// Sorts by sequence. Among intact records of one sequence, the one that counts comes last: the one
// that the index names, or else the one written last. Damaged records follow the intact ones and
// replace none of them, because the damage may be in the sequence itself.
std::vector<const RecordPlace*> InSalvageOrder(const std::vector<RecordPlace>& messages) {
  std::vector<const RecordPlace*> sorted;
  sorted.reserve(messages.size());
  for (const RecordPlace& message : messages) sorted.push_back(&message);
  std::ranges::stable_sort(sorted, {}, [](const RecordPlace* message) {
    return std::tuple(message->sequence, !message->crc_ok, message->is_indexed);
  });
  return sorted;
}

class ChannelSalvage {
 public:
  ChannelSalvage(const StanDirectory& store, const std::string& channel, MessageVisitor& visitor)
      : store_(store),
        channel_(channel),
        visitor_(visitor),
        decrypter_(store.options.keys, channel, store.may_be_of_node) {}

  // Adds the size of the data file to BYTES_READ.
  Status VisitSlice(uint64_t number, bool has_index, uint64_t& bytes_read) {
    const std::string data_name = SliceName(channel_, number, kDataSuffix);
    inspect::FileSource data(store_.options.files, store_.path + "/" + data_name);
    if (!data.status().ok()) return ReportFile(data_name, data.status());
    const std::string index_name = SliceName(channel_, number, kIndexSuffix);
    std::optional<inspect::FileSource> index;
    if (has_index) index.emplace(store_.options.files, store_.path + "/" + index_name);
    Source* usable_index = index && index->status().ok() ? &*index : nullptr;
    if (index && usable_index == nullptr) ATREST_TRY(ReportFile(index_name, index->status()));

    // The first pass keeps no payloads, so that memory does not grow with their size.
    std::vector<Slice> slices;
    std::vector<RecordPlace> messages;
    std::vector<StoredMessage> none;
    SliceFindings findings{slices, none};
    findings.keeps = [&](const StoredMessage& message) {
      messages.push_back({message.place.sequence, message.place.offset, message.record_size,
                          message.crc_ok, message.index == IndexState::kAgrees});
      return false;
    };
    ChannelKeys no_keys({}, channel_);
    ReadSlice({number, data, usable_index}, store_.checksum, no_keys, false, findings);
    // A server rebuilds an index that is missing, damaged or empty, and otherwise relies on it.
    const bool follows_index = slices.at(0).index_records > 0 && findings.index_damage.empty();
    if (data.status().ok()) ATREST_TRY(VisitRecords(number, follows_index, data, messages));
    if (!data.status().ok()) return ReportFile(data_name, data.status());
    bytes_read += data.size();

    ATREST_TRY(ReportLost(data_name, slices.at(0).lost, messages));
    ATREST_TRY(ReportDataDamage(data_name, findings.data_damage, messages));
    for (const DamagedBytes& damage : findings.index_damage)
      ATREST_TRY(ReportMetadata(index_name, damage));
    return Status();
  }

  // An index whose data file is missing still tells which messages were lost.
  Status VisitOrphanedIndex(const std::string& name) {
    inspect::FileSource file(store_.options.files, store_.path + "/" + name);
    IndexFile index;
    if (file.status().ok()) ReadIndex(file, store_.checksum, index);
    if (!file.status().ok()) return ReportFile(name, file.status());
    Unread unread{channel_, name, 0, 0, "its data file is missing"};
    unread.kind = UnreadKind::kMessage;
    unread.is_tolerated = true;
    for (const IndexEntry& entry : index.entries) {
      unread.offset = entry.position;
      unread.sequence = entry.sequence;
      unread.timestamp_ns = entry.timestamp;
      ATREST_TRY(visitor_.See(unread));
    }
    return Status();
  }

 private:
  // Stops early, with an ok Status, if DATA can no longer be read.
  Status VisitRecords(uint64_t slice, bool follows_index, inspect::FileSource& data,
                      const std::vector<RecordPlace>& messages) {
    const std::vector<const RecordPlace*> sorted = InSalvageOrder(messages);
    FoundMessage found;
    found.stream = channel_;
    found.file = SliceName(channel_, slice, kDataSuffix);
    found.slice = slice;
    for (size_t i = 0; i < sorted.size(); ++i) {
      const RecordPlace& message = *sorted[i];
      auto record = DecodeMessage(data.At(message.offset + kFrameHeaderBytes, message.size));
      if (!data.status().ok()) break;
      if (!record.ok()) return ReportFile(found.file, record.status());
      found.offset = message.offset;
      found.sequence = message.sequence;
      found.timestamp_ns = record.value().timestamp_ns;
      found.subject = std::move(record.value().subject);
      found.reply = std::move(record.value().reply);
      found.is_right = message.crc_ok;
      found.why_not_served = follows_index && !message.is_indexed
                                 ? "its index does not list it, so a server overlooks it"
                                 : "";
      found.is_superseded = i + 1 < sorted.size() && sorted[i + 1]->crc_ok &&
                            sorted[i + 1]->sequence == found.sequence;
      decrypter_.SetPayload(record.value().data.value_or(ByteView()), found);
      ATREST_TRY(visitor_.See(found));
    }
    return Status();
  }

  // LOST holds the sequences for which the index names an offset where no record was read.
  Status ReportLost(const std::string& file, const std::vector<uint64_t>& lost,
                    const std::vector<RecordPlace>& messages) {
    if (lost.empty()) return Status();
    std::vector<uint64_t> read;
    read.reserve(messages.size());
    for (const RecordPlace& message : messages) read.push_back(message.sequence);
    std::ranges::sort(read);
    Unread unread{channel_, file, 0, 0,
                  "the index names it, but its record is not whole in the data file"};
    for (const uint64_t sequence : lost) {
      const bool is_elsewhere = std::ranges::binary_search(read, sequence);
      unread.kind = is_elsewhere ? UnreadKind::kMetadata : UnreadKind::kMessage;
      unread.sequence = sequence;
      ATREST_TRY(visitor_.See(unread));
    }
    return Status();
  }

  // MESSAGES are in the order of their offsets.
  Status ReportDataDamage(const std::string& file, const DamageList& damage,
                          const std::vector<RecordPlace>& messages) {
    const auto offset_of = [](const RecordPlace& message) { return message.offset; };
    for (const DamagedBytes& bytes : damage) {
      if (std::ranges::binary_search(messages, bytes.offset, {}, offset_of)) {
        ATREST_TRY(ReportMetadata(file, bytes));
        continue;
      }
      const std::string why = std::to_string(bytes.bytes) + " bytes cannot be read: " + bytes.why;
      ATREST_TRY(visitor_.See(Unread{channel_, file, bytes.offset, bytes.bytes, why}));
    }
    return Status();
  }

  Status ReportMetadata(const std::string& file, const DamagedBytes& damage) {
    Unread unread{channel_, file, damage.offset, damage.bytes, damage.why};
    unread.kind = UnreadKind::kMetadata;
    return visitor_.See(unread);
  }

  Status ReportFile(const std::string& file, const Status& failure) {
    return visitor_.See(
        Unread{channel_, file, 0, 0, "the file cannot be read: " + failure.message()});
  }

  const StanDirectory& store_;
  const std::string channel_;
  MessageVisitor& visitor_;
  PayloadDecrypter decrypter_;
};

}  // namespace

Status SalvageChannels(const StanDirectory& store, const std::set<std::string>& channels,
                       MessageVisitor& visitor) {
  size_t slices = 0;
  for (const std::string& name : channels) {
    const auto found = store.layout.channels.find(name);
    if (found != store.layout.channels.end()) slices += found->second.slices.size();
  }
  size_t slices_read = 0;
  uint64_t bytes_read = 0;
  store.options.workers.on_progress(slices_read, slices, bytes_read);
  for (const std::string& name : channels) {
    const auto found = store.layout.channels.find(name);
    if (found == store.layout.channels.end()) continue;
    ChannelSalvage salvage(store, name, visitor);
    for (const auto& [number, has_index] : found->second.slices) {
      ATREST_TRY(salvage.VisitSlice(number, has_index, bytes_read));
      store.options.workers.on_progress(++slices_read, slices, bytes_read);
    }
  }
  for (const std::string& file : store.layout.other_files) {
    const size_t slash = file.find('/');
    const bool is_index = slash != std::string::npos && file.ends_with(kIndexSuffix) &&
                          std::string_view(file).substr(slash + 1).starts_with(kSlicePrefix);
    const std::string channel = file.substr(0, slash);
    if (is_index && channels.contains(channel))
      ATREST_TRY(ChannelSalvage(store, channel, visitor).VisitOrphanedIndex(file));
  }
  return Status();
}

}  // namespace atrest::stores
