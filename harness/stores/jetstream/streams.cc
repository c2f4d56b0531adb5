#include "harness/stores/jetstream/streams.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/doubts.h"
#include "harness/stores/jetstream/log_scan.h"

namespace atrest::stores::jetstream {
namespace {

class StreamReader {
 public:
  StreamReader(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
               const StreamScan& scan, MessageVisitor& visitor, std::string replica_of = "")
      : store_(store),
        folder_(folder),
        files_(files),
        scan_(scan),
        visitor_(visitor),
        replica_of_(std::move(replica_of)),
        repeated_(scan.Repeated()) {}

  // The workers decrypt, decompress and check one block each; then the visitor gets them in order.
  Status Read() {
    constexpr size_t kBlocksAtOnce = 8;
    const std::vector<BlockScan>& blocks = scan_.blocks;
    const size_t step = std::min(store_.workers.threads, kBlocksAtOnce);
    uint64_t bytes = 0;
    for (size_t first = 0; first < blocks.size(); first += step) {
      std::vector<OpenBlock> open(std::min(step, blocks.size() - first));
      store_.workers.ForEach(open.size(),
                             [&](size_t i) { open[i] = Open(blocks[first + i], open.size() > 1); });
      for (size_t i = 0; i < open.size(); ++i) {
        ATREST_TRY(GiveBlock(blocks[first + i], open[i]));
        bytes += blocks[first + i].file_bytes;
        store_.workers.on_progress(first + i + 1, blocks.size(), bytes);
      }
    }
    return SayMissing(MissingMessages::Cause::kNoFile);
  }

  // These blocks look right by themselves.
  Status SayShortened() {
    ATREST_TRY(SayMissing(MissingMessages::Cause::kEmptyFile));
    return SayMissing(MissingMessages::Cause::kShortFile);
  }

 private:
  struct OpenBlock {
    std::unique_ptr<BlockFile> file;  // Null if no key opens it.
    bool is_checked = false;          // It is in memory, and all its records are intact.
  };

  Status Say(Unread unread) {
    unread.replica_of = replica_of_;
    return visitor_.See(unread);
  }

  Status Say(const TreeEntry& entry, uint64_t at, const std::string& why, bool is_locked = false) {
    return Say(
        {folder_.shown, entry.path, at, entry.size - std::min(at, entry.size), why, is_locked});
  }

  Status SayMissing(MissingMessages::Cause cause) {
    for (const MissingMessages& missing : scan_.missing) {
      if (missing.cause == cause) ATREST_TRY(Say(AsUnread(folder_, missing)));
    }
    return Status();
  }

  OpenBlock Open(const BlockScan& block, bool is_ahead) const {
    const KeyFile* key = files_.KeyOfBlock(block.number);
    if (key != nullptr && !key->opened) return {};
    const auto open = [&] {
      return std::make_unique<BlockFile>(store_.tree, folder_, files_, block.number);
    };
    auto file = open();
    if (!is_ahead || block.damage) return {std::move(file)};
    if (!file->ReadAhead()) return {open()};
    BlockWalk walk(file->records(), folder_.stream, block.number);
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    bool is_intact = true;
    while (is_intact && walk.Next(message, unread)) is_intact = message && message->is_right;
    return {std::move(file), is_intact};
  }

  Status GiveBlock(const BlockScan& block, const OpenBlock& open) {
    const TreeEntry& entry = folder_.BlockEntry(block.number);
    const KeyFile* key = files_.KeyOfBlock(block.number);
    BlockFile* const file = open.file.get();
    if (file == nullptr) {
      if (!block.is_locked) return Status();
      return Say(entry, 0, WhyLocked(*key, !store_.keys.empty()), key->cipher.has_value());
    }
    const S2Stream& trouble = file->trouble();
    if (!trouble.why.empty()) ATREST_TRY(Say(entry, trouble.at, trouble.why));
    BlockWalk walk(file->records(), folder_.stream, block.number);
    if (open.is_checked) walk.TrustChecksums();
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    for (uint64_t at = 0; walk.Next(message, unread); at = walk.at()) {
      if (!file->status().ok())
        return Say(entry, at, "the file cannot be read: " + file->status().message());
      if (message) {
        message->opened_by = key != nullptr ? key->opened->by : nullptr;
        ATREST_TRY(Give(entry, block, *message));
      } else {
        unread->stream = folder_.shown;
        unread->file = entry.path;
        ATREST_TRY(Say(*unread));
      }
    }
    return Status();
  }

  // The strings of the names are lent to each message, which saves their allocation.
  Status Give(const TreeEntry& entry, const BlockScan& block, FoundMessage& message) {
    stream_ = folder_.shown;
    file_ = entry.path;
    message.stream.swap(stream_);
    message.file.swap(file_);
    message.replica_of = replica_of_;
    message.is_deleted =
        message.kind != FoundKind::kTombstone && (scan_.tombstones.Contains(message.sequence) ||
                                                  files_.IsRemoved(block.number, message.sequence));
    if (message.kind == FoundKind::kMessage && message.is_right) CheckOrder(message);
    Status status = visitor_.See(message);
    message.stream.swap(stream_);
    message.file.swap(file_);
    return status;
  }

  void CheckOrder(FoundMessage& message) {
    const bool is_copy =
        repeated_.Contains(message.sequence) && !versions_.insert(ContentDigest(message)).second;
    if (message.sequence > last_) {
      last_ = message.sequence;
    } else if (is_copy) {
      message.is_superseded = true;
    } else {
      // Nothing shows to which of the messages with this sequence a deletion applies.
      message.is_deleted = false;
      message.why_not_served = "a server may not deliver it, because its sequence is out of order";
    }
  }

  const StoreToRead& store_;
  const StreamFolder& folder_;
  const StreamFiles& files_;
  const StreamScan& scan_;
  MessageVisitor& visitor_;
  const std::string replica_of_;
  const Sequences repeated_;
  std::set<Digest32> versions_;  // Of the records so far whose sequences are in repeated_.
  uint64_t last_ = 0;  // The highest sequence of a message so far.
  std::string stream_;
  std::string file_;
};

// What the replicas of one stream have alike, and no other stream has; "" for a stream that is not
// replicated, and where nobody can read it.
std::string IdentityOf(const StreamFolder& folder, const StreamFiles& files,
                       const ClusterNodes& nodes) {
  const auto config = ParseJsonMessage(files.meta.json);
  if (files.meta.json.empty() || !config.ok() || !config.value().is_object()) return "";
  const auto replicas = config.value().find("num_replicas");
  const auto created = config.value().find("Created");
  const bool is_replicated = replicas != config.value().end() && replicas->is_number_unsigned() &&
                             replicas->get<uint64_t>() > 1;
  if (!is_replicated || created == config.value().end() || !created->is_string()) return "";
  // Up to 2.10, each replica has a time of creation of its own in meta.inf.
  if (const StreamAssignment* assigned = nodes.AssignmentOf(folder))
    return folder.called + " " + assigned->stream.created;
  return folder.called + " " + created->get<std::string>();
}

// By the path of the folder. Only of those whose names are not their own.
std::map<std::string, std::string> IdentitiesOf(const StoreToRead& store,
                                                const std::vector<StreamFolder>& folders,
                                                Keyring& keys) {
  std::map<std::string, std::string> identities;
  std::optional<ClusterNodes> nodes;
  for (const StreamFolder& folder : folders) {
    if (folder.is_raft || folder.shown == folder.called) continue;
    if (!nodes) nodes.emplace(store, folders, keys);
    const std::string identity =
        IdentityOf(folder, ReadStreamFiles(store.tree, folder, keys), *nodes);
    if (!identity.empty()) identities[folder.path] = identity;
  }
  return identities;
}

}  // namespace

Status ReadScanned(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
                   const StreamScan& scan, MessageVisitor& visitor) {
  StreamReader reader(store, folder, files, scan, visitor);
  ATREST_TRY(reader.Read());
  ATREST_TRY(reader.SayShortened());
  return ReadLogged(folder, scan, visitor);
}

Status ReadFolder(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
                  MessageVisitor& visitor) {
  const StreamScan scan = ScanStream(store, folder, files, kTimeUnknown);
  return StreamReader(store, folder, files, scan, visitor).Read();
}

std::vector<ListedStream> ListedStreams(const StoreToRead& store, Keyring& keys) {
  std::vector<StreamFolder> folders = FoldersOf(store);
  const auto identities = IdentitiesOf(store, folders, keys);
  std::map<std::string, size_t> counts;
  for (const auto& [path, identity] : identities) ++counts[identity];
  std::vector<ListedStream> streams;
  for (StreamFolder& folder : folders) {
    // The log of a Raft group is what a cluster agreed on, not the messages of a stream.
    if (folder.is_raft && !folder.path.empty()) continue;
    const auto own = identities.find(folder.path);
    const bool is_replica = own != identities.end() && counts[own->second] > 1;
    std::string replica_of = is_replica ? folder.called : "";
    streams.push_back({std::move(folder), std::move(replica_of)});
  }
  return streams;
}

Status ReadListedStream(const StoreToRead& store, const ListedStream& stream,
                        const StreamFiles& files, MessageVisitor& visitor) {
  const StreamScan scan = ScanStream(store, stream.folder, files, kTimeUnknown);
  StreamReader reader(store, stream.folder, files, scan, visitor, stream.replica_of);
  ATREST_TRY(reader.Read());
  return reader.SayShortened();
}

Status ReadStore(const StoreToRead& store, MessageVisitor& visitor) {
  Keyring keys(store.keys);
  for (const ListedStream& stream : ListedStreams(store, keys)) {
    const StreamFiles files = ReadStreamFiles(store.tree, stream.folder, keys);
    ATREST_TRY(ReadListedStream(store, stream, files, visitor));
  }
  return Status();
}

}  // namespace atrest::stores::jetstream
