#include "harness/stores/jetstream/meta_group.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/s2.h"
#include "harness/stores/jetstream/streams.h"

namespace atrest::stores::jetstream {
namespace {

using Json = nlohmann::json;

constexpr uint64_t kDecompressedMax = 256 << 20;

// The types of Raft entries that matter here.
constexpr uint8_t kNormalEntry = 0;
constexpr uint8_t kOldSnapshotEntry = 1;
constexpr uint8_t kPeerStateEntry = 2;
constexpr uint8_t kSnapshotEntry = 6;

// The first byte of a normal entry. JSON follows it.
constexpr uint8_t kAssignStream = 0;
constexpr uint8_t kAssignConsumer = 1;
constexpr uint8_t kRemoveStream = 2;
constexpr uint8_t kRemoveConsumer = 3;
constexpr uint8_t kAssignCompressedConsumer = 9;
constexpr uint8_t kUpdateStream = 11;

// Null if BYTES is not JSON.
Json ParseOrNull(ByteView bytes) {
  auto json = ParseJsonMessage(AsText(bytes));
  return json.ok() ? std::move(json).value() : Json();
}

// Servers use both the block format and the stream format of S2.
Json ParseCompressed(ByteView bytes) {
  if (BeginsS2Stream(bytes)) return ParseOrNull(ReadS2Stream(bytes, kDecompressedMax).bytes);
  const auto block = ReadS2Block(bytes, kDecompressedMax);
  return block ? ParseOrNull(*block) : Json();
}

const Json& MemberOf(const Json& object, const char* name) {
  static const Json kNull;
  const auto member = object.find(name);
  return member == object.end() ? kNull : *member;
}

std::string TextOf(const Json& object, const char* name) {
  const Json& member = MemberOf(object, name);
  return member.is_string() ? member.get<std::string>() : "";
}

// The assignment of a stream holds its configuration, and that of a consumer only its name.
std::string StreamOf(const Json& assignment) {
  const Json& client = MemberOf(assignment, "client");
  const std::string service = TextOf(client, "svc");
  const Json& stream = MemberOf(assignment, "stream");
  return (service.empty() ? TextOf(client, "acc") : service) + "/" +
         (stream.is_string() ? stream.get<std::string>() : TextOf(stream, "name"));
}

bool ApplySnapshot(ByteView data, Assignments& assignments) {
  assignments.clear();
  if (data.empty()) return true;
  const Json streams = ParseCompressed(data);
  if (!streams.is_array()) return false;
  for (const Json& stream : streams) {
    std::set<std::string>& consumers = assignments[StreamOf(stream)];
    for (const Json& consumer : MemberOf(stream, "Consumers"))
      consumers.insert(TextOf(consumer, "name"));
  }
  return true;
}

class MetaGroupReader : public MessageVisitor {
 public:
  MetaGroupReader(const StoreToRead& store, const StreamFolder& folder)
      : store_(store), folder_(folder) {}

  Result<MetaGroup> Read(StreamFiles files) {
    ReadSnapshots();
    if (files.index) ExpectIndex(files.index->last.sequence, folder_.PathOf("msgs/index.db"));
    for (const auto& [number, index] : files.block_indexes)
      ExpectIndex(index.last.sequence, folder_.PathOf("msgs/" + std::to_string(number) + ".idx"));
    // The key file of a compacted block may stay behind. A block that is missing between others
    // shows as a gap in the indexes, so only the last block needs a check of its own.
    const std::set<uint64_t> missing = std::exchange(files.missing_blocks, {});
    ATREST_TRY(ReadFolder(store_, folder_, files, *this));
    const bool lacks_last_block =
        folder_.blocks.empty() ||
        (!missing.empty() && *missing.rbegin() > *folder_.blocks.rbegin());
    if (lacks_last_block) NoteDamage("the last log file in " + folder_.path + "msgs is missing");
    // Compaction leaves an index or a tombstone behind, so a log without either was emptied.
    if (expected_index_ == 0 && group_.last_index > 1)
      NoteDamage("the log files in " + folder_.path + "msgs are empty");
    if (group_.loss.empty()) group_.loss = DescribeLoss();
    if (expected_index_ > group_.last_index) group_.is_log_intact = false;
    return std::move(group_);
  }

  Status See(const FoundMessage& record) override {
    if (!record.is_right) {
      NoteDamage(record.file + " has an entry with a wrong checksum");
      return {};
    }
    ExpectIndex(record.sequence, record.file);
    if (record.kind != FoundKind::kMessage || record.sequence > group_.last_index + 1) return {};
    // Indexes ascend within the log, so damage before this record cost no entry that is needed.
    damage_at_end_.clear();
    if (record.sequence > group_.last_index) Append(record);
    return {};
  }

  Status See(const Unread& unread) override {
    NoteDamage(unread.file + ": " + unread.why);
    return {};
  }

 private:
  void ReadSnapshots() {
    const RaftGroup raft = ReadRaftGroup(store_.tree, folder_);
    const Snapshot* newest = nullptr;
    for (const Snapshot& snapshot : raft.snapshots) {
      if (!snapshot.is_right || !SnapshotIndexOf("snapshots/" + snapshot.name)) continue;
      if (newest == nullptr || snapshot.index > newest->index) newest = &snapshot;
    }
    if (newest != nullptr) {
      group_.snapshot = "snapshots/" + newest->name;
      group_.last_index = newest->index;
      group_.last_term = newest->term;
      group_.peers = newest->peers;
      if (!ApplySnapshot(newest->data, group_.assignments))
        group_.loss = folder_.PathOf(group_.snapshot) + " has an unknown format";
    }
    for (const auto& [path, entry] : folder_.files) {
      const uint64_t index = SnapshotIndexOf(path).value_or(0);
      if (index <= std::max(group_.last_index, damaged_snapshot_index_)) continue;
      damaged_snapshot_index_ = index;
      damaged_snapshot_ = entry.path;
    }
    if (raft.commit) ExpectIndex(*raft.commit, folder_.PathOf("commit.idx"));
  }

  void Append(const FoundMessage& record) {
    const auto batch = ReadAppendEntry(record.payload);
    bool is_decoded = batch.has_value();
    for (size_t i = 0; batch && i < batch->types.size(); ++i)
      is_decoded = Apply(batch->types[i], batch->data[i]) && is_decoded;
    if (!is_decoded && group_.loss.empty())
      group_.loss = "entry " + std::to_string(record.sequence) + " has an unknown format";
    // A server skips an entry that compaction has marked as deleted.
    if (record.is_deleted) group_.is_log_intact = false;
    if (batch) group_.last_term = batch->term;
    group_.last_index = record.sequence;
    group_.log.push_back(
        {record.sequence, record.timestamp_ns, {record.payload.begin(), record.payload.end()}});
  }

  bool Apply(uint8_t type, ByteView data) {
    if (type == kNormalEntry) return ApplyMetaOperation(data, group_.assignments);
    if (type == kSnapshotEntry || type == kOldSnapshotEntry)
      return ApplySnapshot(data, group_.assignments);
    if (type != kPeerStateEntry) return true;
    if (auto peers = ReadPeers(data)) group_.peers = std::move(peers);
    return true;
  }

  // FILE shows that the log once reached INDEX.
  void ExpectIndex(uint64_t index, const std::string& file) {
    if (index <= expected_index_) return;
    expected_index_ = index;
    expected_by_ = file;
  }

  void NoteDamage(const std::string& what) {
    group_.is_log_intact = false;
    if (damage_at_end_.empty()) damage_at_end_ = what;
  }

  std::string DescribeLoss() const {
    if (damaged_snapshot_index_ > group_.last_index) return damaged_snapshot_ + " is damaged";
    if (!damage_at_end_.empty()) return damage_at_end_;
    if (expected_index_ <= group_.last_index) return "";
    return expected_by_ + " refers to entry " + std::to_string(expected_index_) +
           ", but neither a snapshot nor the log has entry " +
           std::to_string(group_.last_index + 1);
  }

  const StoreToRead& store_;
  const StreamFolder& folder_;
  MetaGroup group_;
  uint64_t expected_index_ = 0;
  std::string expected_by_;
  uint64_t damaged_snapshot_index_ = 0;
  std::string damaged_snapshot_;
  std::string damage_at_end_;  // the first damage that no usable entry follows
};

}  // namespace

bool ApplyMetaOperation(ByteView operation, Assignments& assignments) {
  if (operation.empty()) return false;
  const uint8_t code = operation[0];
  const ByteView body = operation.subspan(1);
  const Json json = code == kAssignCompressedConsumer ? ParseCompressed(body) : ParseOrNull(body);
  if (!json.is_object()) return false;
  const std::string stream = StreamOf(json);
  const auto assigned = assignments.find(stream);
  switch (code) {
    case kAssignStream:
      assignments.try_emplace(stream);
      return true;
    case kRemoveStream:
      assignments.erase(stream);
      return true;
    case kAssignConsumer:
    case kAssignCompressedConsumer:
      if (assigned != assignments.end()) assigned->second.insert(TextOf(json, "name"));
      return true;
    case kRemoveConsumer:
      if (assigned != assignments.end()) assigned->second.erase(TextOf(json, "name"));
      return true;
    default:
      return code == kUpdateStream;
  }
}

std::optional<uint64_t> SnapshotIndexOf(const std::string& path) {
  if (!path.starts_with("snapshots/snap.") || std::ranges::count(path, '.') != 2)
    return std::nullopt;
  uint64_t index = 0;
  const char* const end = path.data() + path.size();
  const auto parsed = std::from_chars(path.data() + path.rfind('.') + 1, end, index);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(index) : std::nullopt;
}

Result<MetaGroup> ReadMetaGroup(const StoreToRead& store, const StreamFolder& folder,
                                const StreamFiles& files) {
  return MetaGroupReader(store, folder).Read(files);
}

}  // namespace atrest::stores::jetstream
