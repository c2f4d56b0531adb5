#include "harness/stores/raftlog/cluster_history.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <memory>
#include <utility>

#include "harness/stores/raftlog/inspect.h"
#include "harness/stores/raftlog/operation_details.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

constexpr size_t kEntryKeyBytes = sizeof(uint64_t);
constexpr size_t kSearchWindowBytes = 4 << 20;
constexpr uint64_t kEntryRunBytesMax = 1 << 20;
// Times beyond this do not fit in nanoseconds.
constexpr int64_t kEntrySecondsMax = 9'000'000'000;
constexpr int64_t kEntryNsPerSecond = 1'000'000'000;

// Valid entries of one term with consecutive indexes, which lie next to each other with their keys.
struct EntryRun {
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t term = 0;
  uint64_t offset = 0;
  uint64_t end = 0;
};

struct SurveyedLog {
  std::unique_ptr<RaftLogFile> file;
  bool is_damaged = false;
  std::pair<uint64_t, uint64_t> newest = {};  // The term and the index.
  std::vector<EntryRun> live = {};            // What the database still reaches.
  std::vector<EntryRun> found = {};           // What a search of a damaged file finds.
};

// The indexes FIRST to LAST of a run.
struct ChosenEntries {
  const SurveyedLog* log = nullptr;
  const EntryRun* run = nullptr;
  uint64_t first = 0;
  uint64_t last = 0;
  bool is_authoritative = false;  // They are live entries of the most advanced log.
};

// Returns the entry whose key is at OFFSET.
std::optional<RaftEntry> KeyedEntryAt(ByteView file, uint64_t offset) {
  if (offset + kEntryKeyBytes > file.size()) return std::nullopt;
  const auto entry = ReadRaftEntry(file.subspan(offset + kEntryKeyBytes));
  if (!entry || entry->index != LoadBe64(file.data() + offset)) return std::nullopt;
  return entry->index == 0 || entry->index == UINT64_MAX ? std::nullopt : entry;
}

// Adds the indexes of WHOLE that CHOSEN, which is ordered by the last index, does not have yet.
void ChooseMissingEntries(const ChosenEntries& whole, std::map<uint64_t, ChosenEntries>& chosen) {
  ChosenEntries part = whole;
  for (auto taken = chosen.lower_bound(part.first);
       taken != chosen.end() && taken->second.first <= whole.last; ++taken) {
    part.last = taken->second.first - 1;
    if (part.first <= part.last) chosen[part.last] = part;
    if (taken->second.last >= whole.last) return;
    part.first = taken->second.last + 1;
  }
  part.last = whole.last;
  chosen[part.last] = part;
}

class HistoryReader {
 public:
  HistoryReader(env::FileSystem& files, const std::vector<Secret>& keys, const Workers& workers,
                HistoryVisitor& visitor)
      : files_(files),
        keys_(keys),
        workers_(workers),
        visitor_(visitor),
        openers_(inspect::RaftOpeners(keys)) {}

  Status AddDirectory(const std::string& directory) {
    ATREST_ASSIGN(NodeState state, ReadNodeState(files_, directory, keys_));
    NewestSnapshot snapshot = ReadNewestSnapshot(files_, directory);
    if (snapshot.state && (!snapshot_.state || snapshot.meta.index > snapshot_.meta.index))
      snapshot_ = std::move(snapshot);
    const std::string path = directory + "/" + kRaftLogName;
    if (files_.Exists(path)) {
      ATREST_ASSIGN(auto file, RaftLogFile::Open(files_, path));
      SurveyedLog& log = logs_.emplace_back(SurveyedLog{std::move(file), !state.damage.empty()});
      Survey(log);
      ATREST_TRY(log.file->status());
    }
    history_.nodes.push_back(std::move(state));
    return {};
  }

  Result<ClusterHistory> Finish() {
    LoadSnapshot();
    const std::map<uint64_t, ChosenEntries> chosen = Choose();
    uint64_t term = 0;
    size_t done = 0;
    for (const auto& [last, part] : chosen) {
      workers_.on_progress(done++, chosen.size(), 0);
      if (part.last > snapshot_.meta.index) term = std::max(term, snapshot_.meta.term);
      // An entry of an earlier term than its predecessor was never committed.
      if (part.run->term < term && !part.is_authoritative) continue;
      term = part.run->term;
      ATREST_TRY(Replay(part));
    }
    workers_.on_progress(done, done, 0);
    for (const SurveyedLog& log : logs_) ATREST_TRY(log.file->status());
    if (!logs_.empty() && logs_.front().newest.second > history_.last_index) {
      history_.missing_entries += logs_.front().newest.second - history_.last_index;
      history_.last_index = logs_.front().newest.second;
    }
    for (const SurveyedLog& log : logs_)
      history_.last_term = std::max(history_.last_term, log.newest.first);
    history_.durables = replay_.Durables();
    return std::move(history_);
  }

 private:
  // The result is valid until the next call.
  std::optional<ByteView> Decrypt(ByteView data, std::optional<size_t>& key) {
    if (!LooksSealed(data)) return data;
    for (size_t i = 0; i < openers_.size(); ++i) {
      if (!openers_[i].OpenInto(data, plaintext_)) continue;
      key = i;
      return ByteView(plaintext_);
    }
    return std::nullopt;
  }

  bool IsValid(const RaftEntry& entry) {
    if (entry.type == EntryType::kConfiguration) return ReadServers(entry.data).has_value();
    if (entry.type == EntryType::kNoop || entry.type == EntryType::kBarrier)
      return entry.data.empty();
    std::optional<size_t> key;
    const auto operation = Decrypt(entry.data, key);
    return entry.type == EntryType::kCommand && operation && SubscriptionReplay().Apply(*operation);
  }

  void AddEntry(SurveyedLog& log, uint64_t offset, std::vector<EntryRun>& runs) {
    const auto entry = KeyedEntryAt(log.file->bytes(), offset);
    if (!entry) return;
    const std::pair place(entry->term, entry->index);
    log.newest = log.is_damaged ? std::max(log.newest, place) : place;
    if (!IsValid(*entry)) return;
    const auto continues = [&](const EntryRun& run) {
      return run.end == offset && run.last + 1 == entry->index && run.term == entry->term &&
             run.end - run.offset < kEntryRunBytesMax;
    };
    if (runs.empty() || !continues(runs.back()))
      runs.push_back({entry->index, 0, entry->term, offset, 0});
    runs.back().last = entry->index;
    runs.back().end = offset + kEntryKeyBytes + entry->size;
  }

  void Survey(SurveyedLog& log) {
    const size_t parts = log.file->PartCount(kLogBucket);
    for (size_t part = 0; part < parts; ++part) {
      workers_.on_progress(part, parts, 0);
      for (const BoltPair& pair : log.file->ReadPart(kLogBucket, part))
        AddEntry(log, pair.offset, log.live);
    }
    workers_.on_progress(parts, parts, 0);
    const ByteView bytes = log.file->bytes();
    for (size_t at = kEntryKeyBytes; log.is_damaged && at < bytes.size();) {
      size_t next = at + kSearchWindowBytes;
      for (const FoundEntry& found : FindRaftEntries(bytes.subspan(at), kSearchWindowBytes)) {
        AddEntry(log, at + found.offset - kEntryKeyBytes, log.found);
        next = std::max(next, at + found.offset + found.entry.size);
      }
      at = next;
      workers_.on_progress(std::min(at, bytes.size()), bytes.size(), 0);
    }
    // Free pages also keep the entries that a later leader has replaced.
    std::ranges::stable_sort(log.found, std::greater(), &EntryRun::term);
  }

  std::map<uint64_t, ChosenEntries> Choose() {
    std::ranges::stable_sort(logs_, std::greater(), [](const SurveyedLog& log) {
      return std::pair(log.newest, !log.is_damaged);
    });
    std::map<uint64_t, ChosenEntries> chosen;
    for (const SurveyedLog& log : logs_) {
      const bool is_first = &log == &logs_.front() && log.newest.second >= snapshot_.meta.index;
      for (const EntryRun& run : log.live)
        ChooseMissingEntries({&log, &run, run.first, run.last, is_first}, chosen);
      for (const EntryRun& run : log.found)
        ChooseMissingEntries({&log, &run, run.first, run.last}, chosen);
    }
    return chosen;
  }

  void AddMember(const std::string& id, const std::string& address) {
    history_.members.push_back(id);
    // The address is CLUSTER.NODE.CLUSTER.
    if (address.size() > id.size() + 2)
      history_.cluster_id = address.substr(0, (address.size() - id.size() - 2) / 2);
  }

  void LoadSnapshot() {
    if (!snapshot_.state) return;
    history_.last_term = snapshot_.meta.term;
    history_.last_index = snapshot_.meta.index;
    const std::string& name = snapshot_.meta.id;  // TERM-INDEX-MILLISECONDS
    std::from_chars(name.data() + (name.rfind('-') + 1), name.data() + name.size(),
                    history_.snapshot_ms);
    for (const SnapshotServer& server : snapshot_.meta.servers)
      AddMember(server.id, server.address);
    for (const SnapshotChannel& channel : snapshot_.state->channels)
      history_.channels[channel.name] = {channel.id, channel.first, channel.last, channel.last};
    replay_ = SubscriptionReplay(*snapshot_.state);
  }

  void ApplyConfiguration(ByteView data) {
    history_.members.clear();
    for (const std::string& server : ReadServers(data).value_or(std::vector<std::string>())) {
      const size_t id = server.find(' ') + 1;
      AddMember(server.substr(id, server.rfind(' ') - id), server.substr(0, id - 1));
    }
  }

  Status Replay(const ChosenEntries& part) {
    uint64_t offset = part.run->offset;
    for (uint64_t index = part.run->first; index <= part.last; ++index) {
      const auto entry = KeyedEntryAt(part.log->file->bytes(), offset);
      if (!entry || entry->index != index)
        return {Code::kIo, "a raft.log changed while it was being read; is a server using it?"};
      offset += kEntryKeyBytes + entry->size;
      if (index < part.first) continue;
      const bool is_in_snapshot = index <= snapshot_.meta.index;
      if (!is_in_snapshot) {
        if (index > history_.last_index + 1) replay_.SkipOperations();
        history_.missing_entries += index - history_.last_index - 1;
        history_.last_index = index;
        if (entry->type == EntryType::kConfiguration) ApplyConfiguration(entry->data);
      }
      if (entry->type == EntryType::kCommand)
        ATREST_TRY(ApplyCommand(*entry, is_in_snapshot, part.log->is_damaged));
    }
    return {};
  }

  void NoteMessageTimes(ByteView operation) {
    const auto parts = ReadOperation(operation);
    if (!parts) return;
    for (const OperationMessage& message : parts->messages)
      newest_message_ns_ = std::max(newest_message_ns_, message.timestamp);
  }

  Status ForgetMessages(const std::string& channel, const RaftEntry& entry) {
    // Before 0.22.0, entries have no time. The deletion came after all earlier messages.
    if (!entry.at) history_.deleted_ns[channel] = newest_message_ns_;
    if (entry.at && entry.at->seconds >= 0 && entry.at->seconds < kEntrySecondsMax)
      history_.deleted_ns[channel] = entry.at->seconds * kEntryNsPerSecond + entry.at->nanoseconds;
    return visitor_.Forget(channel);
  }

  // An entry that the snapshot covers changes nothing, but its messages can still be read.
  Status ApplyCommand(const RaftEntry& entry, bool is_in_snapshot, bool is_damaged) {
    HistoryVisitor::Origin origin;
    const auto operation = Decrypt(entry.data, origin.key);
    if (!operation) return {};
    origin.cipher = SealedWith(entry.data).value_or(Cipher::kAes);
    origin.is_trusted = origin.key || !is_damaged;
    if (!is_in_snapshot) replay_.Apply(*operation);
    const auto details = DetailsOf(*operation);
    if (!details || details->channel.empty()) return {};
    const std::string& name = details->channel;
    const uint64_t id = details->channel_id;
    const auto known = history_.channels.find(name);
    const bool exists = known != history_.channels.end();
    const bool is_same = exists && IsSameChannel(id, known->second.id);
    if (details->type == "DeleteChannel") {
      if (exists && (!is_same || (is_in_snapshot && id != 0))) return {};
      // Before 0.17.0, channels have no IDs. The one in the snapshot is then a successor.
      if (exists && is_in_snapshot) {
        known->second.last = known->second.snapshot_last;
      } else {
        history_.channels.erase(name);
      }
      return ForgetMessages(name, entry);
    }
    if (details->sequences.empty() && details->type != "Subscribe") return {};
    if (!entry.at && origin.is_trusted) NoteMessageTimes(*operation);
    if (!is_same) {
      if (is_in_snapshot || (exists && id < known->second.id)) return {};
      if (exists) ATREST_TRY(visitor_.Forget(name));
      history_.channels[name] = {id};
    }
    ChannelHistory& channel = history_.channels[name];
    Status status;
    ForEachPublished(*operation, [&](const Message& message, ByteView) {
      if (!status.ok() || message.subject != name) return;
      channel.last = std::max(channel.last, message.sequence);
      status = visitor_.See(message, origin);
    });
    return status;
  }

  env::FileSystem& files_;
  const std::vector<Secret>& keys_;
  const Workers& workers_;
  HistoryVisitor& visitor_;
  std::vector<Opener> openers_;
  Bytes plaintext_;
  int64_t newest_message_ns_ = 0;  // Among the entries without a time.
  std::vector<SurveyedLog> logs_;
  NewestSnapshot snapshot_;
  SubscriptionReplay replay_;
  ClusterHistory history_;
};

}  // namespace

Result<ClusterHistory> ReadClusterHistory(env::FileSystem& files,
                                          const std::vector<std::string>& directories,
                                          const std::vector<Secret>& keys, const Workers& workers,
                                          HistoryVisitor& visitor) {
  HistoryReader reader(files, keys, workers, visitor);
  for (const std::string& directory : directories) ATREST_TRY(reader.AddDirectory(directory));
  return reader.Finish();
}

}  // namespace atrest::stores
