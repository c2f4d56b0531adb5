#include "harness/tools/export/export.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/layout.h"
#include "harness/tools/common/opener.h"

namespace atrest::exporting {
namespace {

using inspect::FileSource;
using stores::DamagedBytes;
using stores::StoredMessage;

class Exporter {
 public:
  Exporter(env::FileSystem& files, const std::string& directory,
           const std::vector<keys::GivenKey>& keys, const ExportOptions& options, Sink& sink)
      : files_(files),
        directory_(directory),
        keys_(AllReadings(keys)),
        options_(options),
        checksum_(options.crc_polynomial),
        sink_(sink) {}

  Result<ExportSummary> Run();

 private:
  bool IsWanted(const std::string& channel) const {
    return options_.channels.empty() ||
           std::ranges::find(options_.channels, channel) != options_.channels.end();
  }
  Status AddSlice(const std::string& channel, uint64_t number, bool has_index,
                  stores::ChannelKeys& opener);
  Status AddMessage(const std::string& channel, const StoredMessage& message, Bytes payload,
                    stores::ChannelKeys& opener);
  Status Fail(const Unreadable& unreadable, uint64_t ExportSummary::*count);
  Status FailFile(const std::string& channel, const std::string& file, const Status& why) {
    return Fail({channel, 0, 0, file, 0, "the file cannot be read: " + why.message()},
                &ExportSummary::damaged);
  }
  Status AddDamage(const std::string& channel, const std::string& file,
                   const std::vector<DamagedBytes>& damage,
                   const std::vector<StoredMessage>& messages);
  Status AddLost(const std::string& channel, const std::string& file, const inspect::Slice& slice,
                 const std::vector<StoredMessage>& messages);
  Status AddIndexesWithoutData(const std::vector<std::string>& other_files);

  env::FileSystem& files_;
  const std::string& directory_;
  const std::vector<NamedKey> keys_;
  const ExportOptions& options_;
  const stores::Checksum checksum_;
  Sink& sink_;
  ExportSummary summary_;
  uint64_t bytes_read_ = 0;
};

Result<ExportSummary> Exporter::Run() {
  const auto layout = inspect::ReadLayout(files_, directory_);
  if (!layout.ok()) return layout.status();
  std::vector<stores::Secret> secrets;
  for (const NamedKey& named : keys_) secrets.push_back(named.key);
  size_t slices = 0;
  for (const auto& [name, channel] : layout.value().channels)
    slices += IsWanted(name) ? channel.slices.size() : 0;
  size_t done = 0;
  options_.workers.on_progress(done, slices, 0);
  for (const auto& [name, channel] : layout.value().channels) {
    if (!IsWanted(name)) continue;
    ++summary_.channels;
    stores::ChannelKeys opener(secrets, name);
    for (const auto& [number, has_index] : channel.slices) {
      ATREST_TRY(AddSlice(name, number, has_index, opener));
      options_.workers.on_progress(++done, slices, bytes_read_);
    }
  }
  ATREST_TRY(AddIndexesWithoutData(layout.value().other_files));
  ATREST_TRY(sink_.Finish());
  return std::move(summary_);
}

// Of the whole records of one sequence, the one that the index knows, else the last. Damaged ones
// all come after it: what is damaged may be the sequence.
std::vector<const StoredMessage*> Newest(const std::vector<StoredMessage>& messages) {
  std::vector<const StoredMessage*> sorted;
  sorted.reserve(messages.size());
  for (const StoredMessage& message : messages) sorted.push_back(&message);
  const auto rank = [](const StoredMessage* message) {
    return std::tuple(message->place.sequence, !message->crc_ok,
                      message->index == inspect::IndexState::kAgrees);
  };
  std::ranges::stable_sort(sorted, {}, rank);
  std::vector<const StoredMessage*> newest;
  for (const StoredMessage* message : sorted) {
    const bool is_again = !newest.empty() && message->crc_ok &&
                          newest.back()->place.sequence == message->place.sequence;
    if (is_again) {
      newest.back() = message;
    } else {
      newest.push_back(message);
    }
  }
  return newest;
}

Status Exporter::AddSlice(const std::string& channel, uint64_t number, bool has_index,
                          stores::ChannelKeys& opener) {
  const std::string data_name = stores::SliceName(channel, number, stores::kDataSuffix);
  FileSource data(files_, directory_ + "/" + data_name);
  if (!data.status().ok()) return FailFile(channel, data_name, data.status());
  const std::string index_name = stores::SliceName(channel, number, stores::kIndexSuffix);
  std::optional<FileSource> index;
  if (has_index) index.emplace(files_, directory_ + "/" + index_name);
  const bool has_good_index = index && index->status().ok();
  if (index && !has_good_index) ATREST_TRY(FailFile(channel, index_name, index->status()));
  std::vector<stores::Slice> slices;
  std::vector<StoredMessage> messages;
  stores::SliceFindings findings{slices, messages};
  // Without keys and payloads: the opener has them.
  stores::ChannelKeys none({}, channel);
  stores::ReadSlice({number, data, has_good_index ? &*index : nullptr}, checksum_, none, false,
                    findings);
  if (!data.status().ok()) return FailFile(channel, data_name, data.status());

  const std::vector<const StoredMessage*> newest = Newest(messages);
  summary_.replaced += messages.size() - newest.size();
  for (const StoredMessage* message : newest) {
    Bytes payload = stores::DataOf(data, *message);
    if (!data.status().ok()) return FailFile(channel, data_name, data.status());
    ATREST_TRY(AddMessage(channel, *message, std::move(payload), opener));
  }
  bytes_read_ += data.size();
  ATREST_TRY(AddLost(channel, data_name, slices.at(0), messages));
  return AddDamage(channel, data_name, findings.data_damage, messages);
}

Status Exporter::AddMessage(const std::string& channel, const StoredMessage& message, Bytes payload,
                            stores::ChannelKeys& opener) {
  std::string doubt;
  bool is_sealed = false;
  if (!message.crc_ok) doubt = "the record's checksum is wrong";
  if (message.cipher) {
    size_t by = 0;
    std::optional<Bytes> opened = opener.Open(payload, by);
    if (opened) {
      payload = *std::move(opened);
      ++summary_.opened_by[keys_[by].name];
      if (!message.crc_ok) doubt += "; its key vouches for the payload, for nothing else";
    } else if (options_.as_stored) {
      ++summary_.sealed;
      is_sealed = true;
    } else {
      if (message.crc_ok) ++summary_.locked;
      const char* why = !message.crc_ok ? "its checksum is wrong, and no key opens its payload"
                        : keys_.empty() ? "it is sealed, and no key was given"
                                        : "it is sealed, and no given key opens it";
      return Fail({channel, message.place.sequence, message.timestamp_ns,
                   stores::SliceName(channel, message.place.slice, stores::kDataSuffix),
                   message.place.offset, why},
                  &ExportSummary::unreadable);
    }
  }
  ++summary_.written;
  if (!doubt.empty()) ++summary_.doubtful;
  return sink_.Write(ExportedMessage{channel, message, payload, is_sealed, doubt});
}

Status Exporter::Fail(const Unreadable& unreadable, uint64_t ExportSummary::*count) {
  ++(summary_.*count);
  return sink_.Write(unreadable);
}

// Bytes that no message was read from. MESSAGES are in the order of their offsets.
Status Exporter::AddDamage(const std::string& channel, const std::string& file,
                           const std::vector<DamagedBytes>& damage,
                           const std::vector<StoredMessage>& messages) {
  const auto offset_of = [](const StoredMessage& message) { return message.place.offset; };
  for (const DamagedBytes& bytes : damage) {
    if (std::ranges::binary_search(messages, bytes.offset, {}, offset_of)) continue;
    const std::string why = std::to_string(bytes.bytes) + " bytes cannot be read: " + bytes.why;
    ATREST_TRY(Fail({channel, 0, 0, file, bytes.offset, why}, &ExportSummary::damaged));
  }
  return Status();
}

Status Exporter::AddLost(const std::string& channel, const std::string& file,
                         const inspect::Slice& slice, const std::vector<StoredMessage>& messages) {
  std::vector<uint64_t> read;
  read.reserve(messages.size());
  for (const StoredMessage& message : messages) read.push_back(message.place.sequence);
  std::ranges::sort(read);
  for (const uint64_t sequence : slice.lost) {
    if (std::ranges::binary_search(read, sequence)) continue;
    ATREST_TRY(Fail({channel, sequence, 0, file, 0,
                     "the index names it, but its record is not whole in the data file"},
                    &ExportSummary::unreadable));
  }
  return Status();
}

// An index whose data file is gone knows which messages went with it.
Status Exporter::AddIndexesWithoutData(const std::vector<std::string>& other_files) {
  for (const std::string& name : other_files) {
    const size_t slash = name.find('/');
    const std::string channel = name.substr(0, slash);
    const bool is_index = slash != std::string::npos && name.ends_with(stores::kIndexSuffix) &&
                          name.compare(slash + 1, 5, stores::kSlicePrefix) == 0;
    if (!is_index || !IsWanted(channel)) continue;
    FileSource file(files_, directory_ + "/" + name);
    stores::IndexFile index;
    if (file.status().ok()) stores::ReadIndex(file, checksum_, index);
    if (!file.status().ok()) {
      ATREST_TRY(FailFile(channel, name, file.status()));
      continue;
    }
    for (const stores::IndexEntry& entry : index.entries) {
      ATREST_TRY(Fail({channel, entry.sequence, entry.timestamp, name, entry.position,
                       "its data file is missing"},
                      &ExportSummary::unreadable));
    }
  }
  return Status();
}

}  // namespace

Result<ExportSummary> Export(env::FileSystem& files, const std::string& directory,
                             const std::vector<keys::GivenKey>& keys, const ExportOptions& options,
                             Sink& sink) {
  return Exporter(files, directory, keys, options, sink).Run();
}

}  // namespace atrest::exporting
