#include "harness/stores/raftlog/node_log.h"

#include <algorithm>
#include <utility>

#include "harness/stores/field_walk.h"
#include "harness/stores/raftlog/inspect.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

constexpr uint64_t kSnapshotFileMax = uint64_t{1} << 32;
constexpr int kLogReadsMax = 20;
constexpr size_t kNodeDamageMax = 20;
constexpr uint64_t kBatchField = 2;

void ForEachField(ByteView message, uint64_t number, const std::function<void(ByteView)>& visit) {
  FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->number == number && field->is_bytes()) visit(field->In(message));
  }
}

}  // namespace

NewestSnapshot ReadNewestSnapshot(env::FileSystem& files, const std::string& directory) {
  NewestSnapshot newest;
  const auto listed = files.List(directory + "/snapshots");
  if (!listed.ok()) return newest;
  for (const env::DirectoryEntry& entry : listed.value()) {
    if (!entry.is_directory || entry.name.ends_with(".tmp")) continue;
    const std::string path = directory + "/snapshots/" + entry.name;
    const auto json = env::ReadWhole(files, path + "/meta.json", kSnapshotFileMax);
    const auto meta = json.ok() ? ReadAnySnapshotMeta(json.value()) : std::nullopt;
    newest.has_listed = newest.has_listed || meta.has_value();
    const auto bytes = env::ReadWhole(files, path + "/state.bin", kSnapshotFileMax);
    const bool is_valid = meta && bytes.ok() && meta->crc == Crc64(bytes.value());
    auto snapshot = is_valid ? ReadSnapshotState(bytes.value()) : std::nullopt;
    if (!meta || !snapshot) {
      newest.damaged.push_back(entry.name);
    } else if (std::pair(meta->term, meta->index) >=
               std::pair(newest.meta.term, newest.meta.index)) {
      newest.meta = *meta;
      newest.state = std::move(snapshot);
    }
  }
  return newest;
}

void ForEachPublished(ByteView operation,
                      const std::function<void(const Message&, ByteView)>& visit) {
  ForEachField(operation, kBatchField, [&](ByteView batch) {
    ForEachField(batch, 1, [&](ByteView record) {
      const auto message = DecodeMessage(record);
      if (message.ok()) visit(message.value(), record);
    });
  });
}

Result<NodeState> ReadNodeState(env::FileSystem& files, const std::string& directory,
                                const std::vector<Secret>& keys) {
  if (files.Exists(directory + "/" + kRaftLogName)) {
    ATREST_ASSIGN(NodeLog log, NodeLog::Read(files, directory, keys));
    return std::move(log.state_);
  }
  NodeLog log;
  SubscriptionReplay replay;
  log.LoadSnapshot(files, directory, replay);
  log.state_.durables = replay.Durables();
  return std::move(log.state_);
}

bool NodeState::IsDeletedInStore(const std::string& channel) const {
  const auto stored = stored_ids.find(channel);
  const uint64_t id = stored == stored_ids.end() ? 0 : stored->second;
  const auto deleted = deleted_ids.find(channel);
  if (deleted != deleted_ids.end() && (deleted->second == 0 || id <= deleted->second)) return true;
  const auto logged = channels.find(channel);
  return id != 0 && logged != channels.end() && logged->second.id > id;
}

std::optional<ByteView> NodeLog::Decrypt(ByteView data, std::optional<size_t>& key) {
  if (!LooksSealed(data)) return data;
  for (size_t i = 0; i < openers_.size(); ++i) {
    if (!openers_[i].OpenInto(data, plaintext_)) continue;
    key = i;
    return ByteView(plaintext_);
  }
  return std::nullopt;
}

// A node ignores a snapshot without readable metadata. Of the others, one must be valid.
void NodeLog::LoadSnapshot(env::FileSystem& files, const std::string& directory,
                           SubscriptionReplay& replay) {
  const NewestSnapshot newest = ReadNewestSnapshot(files, directory);
  state_.damaged_snapshots = newest.damaged;
  if (newest.has_listed) state_.is_empty = false;
  if (newest.has_listed && !newest.state) state_.damage.emplace_back("every snapshot is damaged");
  if (!newest.state) return;
  state_.has_only_snapshot = true;
  state_.last_term = newest.meta.term;
  state_.last_index = snapshot_index_ = newest.meta.index;
  state_.members = newest.meta.servers.size();
  replay = SubscriptionReplay(*newest.state);
  for (const SnapshotChannel& channel : newest.state->channels)
    state_.channels[channel.name] = {channel.id, channel.last, channel.first, channel.last};
}

void NodeLog::ReadTables() {
  const BoltFile& bolt = file_->outline();
  if (bolt.meta == nullptr && file_->size() > 0)
    state_.damage.emplace_back("raft.log has no valid meta page");
  for (const BoltDamage& damage : bolt.damages) {
    if (!damage.is_odd && state_.damage.size() < kNodeDamageMax)
      state_.damage.push_back("raft.log, page " + std::to_string(damage.page) + ": " + damage.what);
  }
  file_->ForEachPair("conf",
                     [&](const BoltPair&) { state_.is_empty = state_.has_only_snapshot = false; });
  file_->ForEachPair("channels", [&](const BoltPair& pair) {
    if (pair.value.size() == sizeof(uint64_t))
      state_.stored_ids[std::string(AsText(pair.key))] = LoadBe64(pair.value.data());
  });
}

// An entry that the snapshot covers changes nothing, but its messages can still be read.
void NodeLog::Track(ByteView operation, uint32_t part, uint64_t index) {
  const bool is_in_snapshot = index <= snapshot_index_;
  const auto details = DetailsOf(operation);
  if (!details || details->channel.empty()) return;
  const uint64_t id = details->channel_id;
  auto known = state_.channels.find(details->channel);
  const bool is_known = known != state_.channels.end() && IsSameChannel(id, known->second.id);
  if (details->type == "DeleteChannel" && !is_in_snapshot) {
    state_.deleted_ids[details->channel] = id;
    if (is_known) state_.channels.erase(known);
    return;
  }
  // Before 0.17.0, channels have no IDs, so only the order tells a channel from its successor.
  if (details->type == "DeleteChannel" && is_known && id == 0) {
    LoggedChannel& kept = known->second;
    kept = {kept.id, kept.snapshot_last, kept.snapshot_first, kept.snapshot_last};
  }
  if (details->sequences.empty() && details->type != "Subscribe") return;
  if (!is_known) {
    if (is_in_snapshot || (known != state_.channels.end() && id < known->second.id)) return;
    known = state_.channels.insert_or_assign(details->channel, LoggedChannel{id}).first;
  }
  if (details->sequences.empty()) return;
  LoggedChannel& channel = known->second;
  channel.last = std::max(channel.last, details->sequences.back());
  if (channel.first_index == 0) channel.first_index = index;
  if (channel.first_in_log == 0) channel.first_in_log = details->sequences.front();
  if (channel.parts.empty() || channel.parts.back() != part) channel.parts.push_back(part);
}

void NodeLog::ReadCommand(const RaftEntry& entry, uint32_t part, bool is_last,
                          SubscriptionReplay& replay) {
  const bool is_in_snapshot = entry.index <= snapshot_index_;
  std::optional<size_t> key;
  const auto operation = Decrypt(entry.data, key);
  if (!is_in_snapshot || is_last) {
    if (LooksSealed(entry.data)) ++state_.encrypted;
    if (!operation) ++state_.locked;
  }
  if (!operation) return;
  if (!is_in_snapshot && !replay.Apply(*operation)) ++state_.invalid;
  Track(*operation, part, entry.index);
}

void NodeLog::ReadEntries(SubscriptionReplay& replay) {
  const auto add_damage = [&](const std::string& what) {
    if (state_.damage.size() < kNodeDamageMax) state_.damage.push_back(what);
  };
  const size_t parts = file_->PartCount(kLogBucket);
  for (uint32_t part = 0; part < parts; ++part) {
    const std::vector<BoltPair> pairs = file_->ReadPart(kLogBucket, part);
    for (const BoltPair& pair : pairs) {
      state_.is_empty = state_.has_only_snapshot = false;
      const auto entry = ReadRaftEntry(pair.value);
      if (!entry || pair.key.size() != sizeof(uint64_t) ||
          LoadBe64(pair.key.data()) != entry->index) {
        add_damage("raft.log, page " + std::to_string(pair.page) + ": an entry cannot be read");
        continue;
      }
      if (entry->index > snapshot_index_) {
        if (entry->index != state_.last_index + 1)
          add_damage("raft.log lacks entry " + std::to_string(state_.last_index + 1));
        state_.last_index = entry->index;
        state_.last_term = entry->term;
      }
      const bool is_last = part + 1 == parts && &pair == &pairs.back();
      if (entry->time_form == TimeForm::kGoBinary) {
        state_.has_binary_time = true;
        if (is_last || entry->index > snapshot_index_) state_.starts_on_binary_time = true;
      }
      if (entry->type == EntryType::kCommand) {
        ReadCommand(*entry, part, is_last, replay);
      } else if (entry->type == EntryType::kConfiguration) {
        const auto servers = ReadServers(entry->data);
        if (servers) state_.members = servers->size();
        if (!servers)
          add_damage("entry " + std::to_string(entry->index) + " is not a valid configuration");
      } else if (entry->type > EntryType::kConfiguration) {
        add_damage("entry " + std::to_string(entry->index) + " has an unknown type");
      }
    }
  }
}

Status NodeLog::ReadOnce(env::FileSystem& files, const std::string& directory) {
  state_ = NodeState();
  snapshot_index_ = 0;
  SubscriptionReplay replay;
  LoadSnapshot(files, directory, replay);
  ATREST_ASSIGN(file_, RaftLogFile::Open(files, directory + "/" + kRaftLogName));
  ReadTables();
  ReadEntries(replay);
  if (const Status status = file_->status(); !status.ok())
    state_.damage.push_back(status.message());
  state_.durables = replay.Durables();
  return {};
}

// A running node changes pages while they are read. Damage is real if a second read finds the same
// transaction.
Result<NodeLog> NodeLog::Read(env::FileSystem& files, const std::string& directory,
                              const std::vector<Secret>& keys) {
  NodeLog log;
  log.openers_ = inspect::RaftOpeners(keys);
  std::optional<uint64_t> previous;
  for (int reads = 0; reads < kLogReadsMax; ++reads) {
    ATREST_TRY(log.ReadOnce(files, directory));
    const BoltMeta* meta = log.file_->outline().meta;
    const uint64_t transaction = meta == nullptr ? 0 : meta->transaction;
    if ((log.state_.damage.empty() && log.state_.locked == 0) || previous == transaction) break;
    previous = transaction;
  }
  return log;
}

void NodeLog::ForEachMessage(const std::string& channel, uint32_t part,
                             const std::function<void(const LoggedMessage&)>& visit) {
  const LoggedChannel& logged = state_.channels.at(channel);
  for (const BoltPair& pair : file_->ReadPart(kLogBucket, part)) {
    const auto entry = ReadRaftEntry(pair.value);
    if (!entry || entry->type != EntryType::kCommand || entry->index < logged.first_index) continue;
    std::optional<size_t> key;
    const auto operation = Decrypt(entry->data, key);
    if (!operation) continue;
    const auto parts = ReadOperation(*operation);
    if (!parts || parts->operation != Operation::kPublish ||
        !IsSameChannel(parts->channel_id, logged.id))
      continue;
    ForEachPublished(*operation, [&](const Message& message, ByteView record) {
      if (message.subject == channel)
        visit({message, record.size() + (key ? kOverheadBytes : 0), key});
    });
  }
}

}  // namespace atrest::stores
