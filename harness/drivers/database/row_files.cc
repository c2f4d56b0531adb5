#include "harness/drivers/database/row_files.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/scenario/sql.h"
#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/layout.h"
#include "harness/stores/stan/store_files.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr uint64_t kRowFileMax = uint64_t{1} << 30;
constexpr size_t kIndexCheckedBytes = 28;

// The types of the records in clients.dat and subs.dat (standalone.md 1.4 and 1.5).
constexpr uint8_t kClientAdded = 1;
constexpr uint8_t kSubscriptionNew = 1;
constexpr uint8_t kSubscriptionUpdated = 2;
constexpr uint8_t kSubscriptionDeleted = 3;
constexpr uint8_t kMessageAcked = 4;
constexpr uint8_t kMessageSent = 5;

Bytes EmptyRowFile() { return {1, 0, 0, 0}; }

uint64_t NumberField(ByteView record, uint64_t number) {
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number == number && field->is_varint()) return field->value;
  }
  return 0;
}

void AddMessageFiles(const std::string& name, const StoreRows::Channel& channel, RowFiles& files) {
  if (channel.messages.empty()) return;
  Bytes& data = files[stores::SliceName(name, 1, stores::kDataSuffix)] = EmptyRowFile();
  Bytes& index = files[stores::SliceName(name, 1, stores::kIndexSuffix)] = EmptyRowFile();
  for (const auto& [sequence, message] : channel.messages) {
    Bytes entry(stores::kIndexRecordBytes);
    StoreLe64(entry.data(), sequence);
    StoreLe64(&entry[8], data.size());
    StoreLe64(&entry[16], static_cast<uint64_t>(message.timestamp));
    StoreLe32(&entry[24], static_cast<uint32_t>(message.size));
    StoreLe32(&entry[kIndexCheckedBytes],
              stores::Checksum()(ByteView(entry).first(kIndexCheckedBytes)));
    atrest::Append(index, entry);
    atrest::Append(data, stores::Framed(message.record));
  }
}

Bytes SubscriptionsFile(const StoreRows::Channel& channel) {
  Bytes file = EmptyRowFile();
  const auto add = [&](uint8_t type, uint64_t id, uint64_t sequence) {
    Bytes record;
    stores::AppendVarintField(record, 1, id);
    stores::AppendVarintField(record, 2, sequence);
    atrest::Append(file, stores::Framed(record, type));
  };
  for (const auto& [id, subscription] : channel.subscriptions) {
    atrest::Append(file, stores::Framed(subscription.record, kSubscriptionNew));
    for (const uint64_t sequence : subscription.pending) add(kMessageSent, id, sequence);
    if (subscription.last_sent == 0 || subscription.pending.contains(subscription.last_sent))
      continue;
    add(kMessageSent, id, subscription.last_sent);
    add(kMessageAcked, id, subscription.last_sent);
  }
  return file;
}

Status NoRowsFor(const std::string& path, const std::string& why) {
  return {Code::kUnsupported, "rows cannot hold the change to " + path + " (" + why + ")"};
}

class RowFilesReader {
 public:
  RowFilesReader(env::FileSystem& files, const std::string& directory)
      : files_(files), directory_(directory) {}

  Result<StoreRows> Read() {
    StoreRows rows;
    if (!files_.Exists(directory_)) return rows;
    ATREST_ASSIGN(const auto layout, inspect::ReadLayout(files_, directory_));
    for (const std::string& path : layout.other_files) {
      if (path.ends_with(stores::kIndexSuffix)) return NoRowsFor(path, "it has no message file");
    }
    ATREST_ASSIGN(auto servers, Records(stores::kServerFile, stores::Framing::kUntyped));
    for (FileRecord& record : servers) rows.servers.push_back(std::move(record.payload));
    ATREST_ASSIGN(const auto clients, Records(stores::kClientsFile, stores::Framing::kTyped));
    for (const FileRecord& record : clients) {
      const std::string id(TextField(record.payload, 1));
      rows.clients.erase(id);
      if (record.type == kClientAdded) rows.clients[id] = record.payload;
    }
    for (const auto& [name, found] : layout.channels) {
      if (!scenario::HasRowFiles(name)) continue;
      StoreRows::Channel& channel = rows.channels[name];
      ATREST_TRY(ReadSubscriptions(name, channel));
      for (const auto& [number, has_index] : found.slices)
        ATREST_TRY(ReadSlice(name, number, has_index, channel));
    }
    return rows;
  }

 private:
  struct FileRecord {
    uint64_t offset = 0;
    uint8_t type = 0;
    Bytes payload = {};
  };

  // A file that does not exist has no records.
  Result<std::vector<FileRecord>> Records(const std::string& path, stores::Framing framing) {
    std::vector<FileRecord> records;
    if (!files_.Exists(directory_ + "/" + path)) return records;
    ATREST_ASSIGN(const Bytes bytes, env::ReadWhole(files_, directory_ + "/" + path, kRowFileMax));
    stores::MemorySource source(bytes);
    if (!stores::WrongVersion(source).empty()) return NoRowsFor(path, "a wrong version");
    for (uint64_t at = stores::kFirstOffset; at < bytes.size();) {
      const auto frame = stores::FrameAt(source, at, framing, stores::Checksum());
      if (!frame) return NoRowsFor(path, "an incomplete record");
      if (!frame->is_right()) return NoRowsFor(path, "a wrong checksum");
      records.push_back({at, frame->type, Bytes(frame->payload.begin(), frame->payload.end())});
      at = frame->end();
    }
    return records;
  }

  Status ReadSubscriptions(const std::string& name, StoreRows::Channel& channel) {
    ATREST_ASSIGN(const auto records,
                  Records(name + "/" + stores::kSubscriptionsFile, stores::Framing::kTyped));
    for (const FileRecord& record : records) {
      const uint64_t id = NumberField(record.payload, 1);
      if (record.type == kSubscriptionNew || record.type == kSubscriptionUpdated)
        channel.subscriptions[id].record = record.payload;
      if (record.type == kSubscriptionDeleted) channel.subscriptions.erase(id);
      const auto found = channel.subscriptions.find(id);
      if (found == channel.subscriptions.end()) continue;
      StoreRows::Subscription& subscription = found->second;
      const uint64_t sequence = NumberField(record.payload, 2);
      if (record.type == kMessageAcked) subscription.pending.erase(sequence);
      if (record.type != kMessageSent) continue;
      subscription.pending.insert(sequence);
      subscription.last_sent = std::max(subscription.last_sent, sequence);
    }
    return {};
  }

  Status ReadSlice(const std::string& name, uint64_t number, bool has_index,
                   StoreRows::Channel& channel) {
    const std::string path = stores::SliceName(name, number, stores::kDataSuffix);
    ATREST_ASSIGN(auto records, Records(path, stores::Framing::kUntyped));
    stores::IndexFile index;
    if (has_index) {
      const std::string index_path = stores::SliceName(name, number, stores::kIndexSuffix);
      ATREST_ASSIGN(const Bytes bytes,
                    env::ReadWhole(files_, directory_ + "/" + index_path, kRowFileMax));
      stores::MemorySource source(bytes);
      stores::ReadIndex(source, stores::Checksum(), index);
      if (!index.strays.empty() ||
          !std::ranges::equal(index.entries, records, {}, &stores::IndexEntry::offset,
                              &FileRecord::offset))
        return NoRowsFor(path, "it disagrees with its index");
    }
    for (size_t at = 0; at < records.size(); ++at) {
      Bytes& record = records[at].payload;
      const stores::IndexEntry columns =
          has_index ? index.entries[at]
                    : stores::IndexEntry{0, NumberField(record, 1), 0,
                                         static_cast<int64_t>(NumberField(record, 5)),
                                         static_cast<uint32_t>(record.size())};
      if (channel.messages.contains(columns.sequence))
        return NoRowsFor(path, "a sequence occurs twice");
      channel.messages[columns.sequence] = {columns.timestamp, columns.size, std::move(record)};
    }
    return {};
  }

  env::FileSystem& files_;
  const std::string& directory_;
};

}  // namespace

std::string_view TextField(ByteView record, uint64_t number) {
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number == number && field->is_bytes()) return AsText(field->In(record));
  }
  return "";
}

RowFiles FilesOfRows(const StoreRows& rows) {
  RowFiles files;
  if (!rows.servers.empty()) files[stores::kServerFile] = EmptyRowFile();
  for (const Bytes& record : rows.servers)
    atrest::Append(files[stores::kServerFile], stores::Framed(record));
  Bytes& clients = files[stores::kClientsFile] = EmptyRowFile();
  for (const auto& [id, record] : rows.clients)
    atrest::Append(clients, stores::Framed(record, kClientAdded));
  for (const auto& [name, channel] : rows.channels) {
    files[name + "/" + stores::kSubscriptionsFile] = SubscriptionsFile(channel);
    AddMessageFiles(name, channel, files);
  }
  return files;
}

Result<StoreRows> RowsOfFiles(env::FileSystem& files, const std::string& directory) {
  return RowFilesReader(files, directory).Read();
}

}  // namespace atrest::driver
