#include "harness/stores/jetstream/raft_group.h"

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/cursor.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::stores::jetstream {
namespace {

constexpr size_t kIdBytes = 8;
constexpr size_t kSnapshotHashBytes = 8;
constexpr uint64_t kSnapshotMax = 256 << 20;
constexpr uint64_t kSmallFileMax = 1 << 20;

// The id of a node; "" where all of it is zero.
std::string IdOf(ByteView bytes) {
  const std::string_view text = AsText(bytes);
  return std::string(text.substr(0, text.find('\0')));
}

std::string JsonIn(ByteView bytes) {
  return ParseJsonMessage(AsText(bytes)).ok() ? std::string(AsText(bytes)) : "";
}

class GroupReader {
 public:
  GroupReader(Tree& tree, const StreamFolder& folder) : tree_(tree), folder_(folder) {}

  RaftGroup Read() {
    if (const auto bytes = Whole("peers.idx", kSmallFileMax)) {
      group_.peers = ReadPeers(*bytes);
      if (!group_.peers) Complain("peers.idx", "it is not a valid list of peers");
    }
    if (const auto bytes = Whole("tav.idx", kSmallFileMax)) {
      Cursor from(*bytes);
      group_.term = from.Le(8);
      // A node that has never voted may have left it out.
      if (from.left() > 0) group_.vote = IdOf(from.Take(kIdBytes));
      if (from.failed()) Complain("tav.idx", "it is too short for a term and a vote");
    }
    if (const auto bytes = Whole("commit.idx", kSmallFileMax)) {
      Cursor from(*bytes);
      const uint64_t commit = from.Le(8);
      const bool is_right =
          from.Le(8) == HashOf(ByteView(*bytes).first(bytes->size() >= 8 ? 8 : 0));
      if (is_right && !from.failed()) group_.commit = commit;
      if (!group_.commit) Complain("commit.idx", "its checksum is wrong");
    }
    for (const auto& [path, entry] : folder_.files) {
      if (path.starts_with("snapshots/")) ReadOne(path);
    }
    return std::move(group_);
  }

 private:
  uint64_t HashOf(ByteView bytes) const { return NamedHash(folder_.name)(bytes); }

  void Complain(const std::string& path, const std::string& why) {
    group_.damage.push_back(
        {folder_.shown, folder_.PathOf(path), 0, folder_.Find(path)->size, why});
  }

  void NoteUnread(const std::string& path, const std::string& why) {
    Complain(path, why);
    group_.damage.back().is_read_error = true;
  }

  std::optional<Bytes> Whole(const std::string& path, uint64_t max) {
    const TreeEntry* entry = folder_.Find(path);
    if (entry == nullptr) return std::nullopt;
    auto bytes = entry->size > max ? Result<Bytes>(Status(Code::kInvalid, "it is too large"))
                                   : tree_.Read(*entry, 0);
    if (bytes.ok()) return std::move(bytes).value();
    NoteUnread(path, "the file cannot be read: " + bytes.status().message());
    return std::nullopt;
  }

  void ReadOne(const std::string& path) {
    const auto bytes = Whole(path, kSnapshotMax);
    if (!bytes) return;
    auto snapshot = ReadSnapshot(folder_.name, *bytes);
    if (!snapshot) return Complain(path, "it is not a valid snapshot");
    if (!snapshot->is_right) Complain(path, "its checksum is wrong");
    snapshot->name = path.substr(path.find('/') + 1);
    group_.snapshots.push_back(std::move(*snapshot));
  }

  Tree& tree_;
  const StreamFolder& folder_;
  RaftGroup group_;
};

}  // namespace

std::optional<AppendEntry> ReadAppendEntry(ByteView payload) {
  Cursor from(payload);
  AppendEntry entry;
  entry.leader = IdOf(from.Take(kIdBytes));
  entry.term = from.Le(8);
  entry.commit = from.Le(8);
  entry.previous_term = from.Le(8);
  entry.previous_index = from.Le(8);
  const uint64_t count = from.Le(2);
  for (uint64_t i = 0; i < count && !from.failed(); ++i) {
    const uint64_t size = from.Le(4);
    // The type is counted as a part of the data.
    if (size == 0) continue;
    entry.types.push_back(static_cast<uint8_t>(from.Le(1)));
    entry.data.push_back(from.Take(size - 1));
  }
  if (from.failed()) return std::nullopt;
  return entry;
}

std::optional<Peers> ReadPeers(ByteView file) {
  Cursor from(file);
  Peers peers;
  peers.cluster_size = from.Le(4);
  const uint64_t count = from.Le(4);
  for (uint64_t i = 0; i < count && !from.failed(); ++i) {
    peers.ids.push_back(IdOf(from.Take(kIdBytes)));
  }
  if (from.failed()) return std::nullopt;
  return peers;
}

std::optional<StreamSnapshot> ReadStreamSnapshot(ByteView data) {
  constexpr uint8_t kStreamMagic = 42;
  constexpr uint8_t kStreamVersion = 1;
  constexpr uint8_t kVersionWithSources = 2;
  constexpr uint8_t kRunMagic = 33;
  Cursor from(data);
  const uint64_t magic = from.Le(1);
  const uint64_t version = from.Le(1);
  if (magic != kStreamMagic || (version != kStreamVersion && version != kVersionWithSources))
    return std::nullopt;
  StreamSnapshot state;
  state.messages = from.Uvarint();
  state.bytes = from.Uvarint();
  state.first = from.Uvarint();
  state.last = from.Uvarint();
  state.failed = from.Uvarint();
  const uint64_t sources = version == kVersionWithSources ? from.Uvarint() : 0;
  for (uint64_t i = 0; i < sources && !from.failed(); ++i) {
    from.Take(from.Uvarint());  // The name of the source,
    from.Uvarint();             // its sequence,
    from.Take(from.Uvarint());  // and its identity.
  }
  from.Uvarint();  // how many are deleted
  while (from.left() > 0 && !from.failed()) {
    if (from.rest()[0] == kRunMagic) {
      from.Le(1);
      const uint64_t first = from.Uvarint();
      const uint64_t count = from.Uvarint();
      state.deleted_runs.emplace_back(first, count);
    } else if (!state.deleted.Read(from)) {
      return std::nullopt;
    }
  }
  if (from.failed()) return std::nullopt;
  return state;
}

std::optional<Snapshot> ReadSnapshot(const std::string& group, ByteView file) {
  if (file.size() < kSnapshotHashBytes) return std::nullopt;
  const ByteView content = file.first(file.size() - kSnapshotHashBytes);
  Cursor from(content);
  Snapshot snapshot;
  snapshot.is_right = NamedHash(group)(content) == LoadLe64(file.data() + content.size());
  snapshot.term = from.Le(8);
  snapshot.index = from.Le(8);
  const auto peers = ReadPeers(from.Take(from.Le(4)));
  if (from.failed() || !peers) return std::nullopt;
  snapshot.peers = *peers;
  const ByteView data = from.rest();
  snapshot.data.assign(data.begin(), data.end());
  snapshot.stream = ReadStreamSnapshot(data);
  if (!snapshot.stream) snapshot.consumer = ReadConsumerState(data);
  if (snapshot.stream || snapshot.consumer) return snapshot;
  snapshot.json = JsonIn(data);
  const auto inflated = snapshot.json.empty() ? ReadS2Block(data, kSnapshotMax) : std::nullopt;
  if (inflated) snapshot.json = JsonIn(*inflated);
  return snapshot;
}

RaftGroup ReadRaftGroup(Tree& tree, const StreamFolder& folder) {
  return GroupReader(tree, folder).Read();
}

}  // namespace atrest::stores::jetstream
