#include "harness/stores/jetstream/streams.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"

namespace atrest::stores::jetstream {
namespace {

class StreamReader {
 public:
  StreamReader(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
               MessageVisitor& visitor, std::string replica_of = "")
      : store_(store),
        folder_(folder),
        files_(files),
        visitor_(visitor),
        replica_of_(std::move(replica_of)),
        blocks_(folder.blocks.begin(), folder.blocks.end()) {}

  // Tombstones come behind what they are for, so they are looked for first.
  Status Read() {
    store_.workers.on_progress(0, kPasses * blocks_.size(), 0);
    FindTombstones();
    ATREST_TRY(GiveBlocks());
    for (const uint64_t number : files_.missing_blocks) {
      const std::string file = folder_.path + "msgs/" + std::to_string(number) + ".blk";
      ATREST_TRY(visitor_.See(Unread{folder_.shown, file, 0, 0,
                                     "the file is missing, so its messages are lost", false,
                                     replica_of_}));
    }
    return Status();
  }

  // An empty block looks right by itself. REQUIRES: Read has found the tombstones.
  Status SayEmptied() {
    for (const uint64_t number : folder_.blocks) {
      const TreeEntry& entry = EntryOf(number);
      const auto own = files_.block_indexes.find(number);
      const BlockIndex* index = files_.index ? files_.index->Find(number) : nullptr;
      if (own != files_.block_indexes.end()) index = &own->second;
      const bool has_messages =
          index != nullptr && index->bytes > 0 && !deleted_.contains(index->last.sequence);
      if (entry.size == 0 && has_messages)
        ATREST_TRY(Say(entry, 0, "the file is empty, but the index lists messages in it"));
    }
    return Status();
  }

 private:
  static constexpr size_t kPasses = 2;

  Status Say(const TreeEntry& entry, uint64_t at, const std::string& why, bool is_locked = false) {
    return visitor_.See(
        Unread{folder_.shown, entry.path, at, entry.size - at, why, is_locked, replica_of_});
  }

  std::string WhyLocked(const KeyFile& key) const {
    const std::string file = key.path.substr(key.path.rfind('/') + 1);
    if (!key.cipher)
      return "the block is encrypted, and its key file " + file + " is damaged or missing";
    return store_.keys.empty() ? "the block is encrypted: a key is needed"
                               : "the block is encrypted, and no given key decrypts " + file;
  }

  const TreeEntry& EntryOf(uint64_t number) const {
    return *folder_.Find("msgs/" + std::to_string(number) + ".blk");
  }

  // Null for a block in clear.
  const KeyFile* KeyOf(uint64_t number) const {
    const auto key = files_.block_keys.find(number);
    return key == files_.block_keys.end() ? nullptr : &key->second;
  }

  // Null for a block that no key opens.
  std::unique_ptr<BlockFile> Open(uint64_t number) const {
    const KeyFile* key = KeyOf(number);
    if (key != nullptr && !key->opened) return nullptr;
    return std::make_unique<BlockFile>(store_.tree, EntryOf(number),
                                       key != nullptr ? &key->opened->seed : nullptr);
  }

  void NoteRead(uint64_t number) {
    bytes_read_ += EntryOf(number).size;
    store_.workers.on_progress(++blocks_read_, kPasses * blocks_.size(), bytes_read_);
  }

  std::set<uint64_t> TombstonesIn(uint64_t number) const {
    std::set<uint64_t> sequences;
    const auto file = Open(number);
    if (file == nullptr) return sequences;
    BlockWalk walk(file->records(), folder_.stream, number);
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    while (walk.Next(message, unread) && file->status().ok()) {
      if (message && message->kind == FoundKind::kTombstone && message->is_right)
        sequences.insert(message->sequence);
    }
    return sequences;
  }

  void FindTombstones() {
    std::mutex mutex;
    store_.workers.ForEach(blocks_.size(), [&](size_t i) {
      std::set<uint64_t> sequences = TombstonesIn(blocks_[i]);
      const std::lock_guard lock(mutex);
      deleted_.merge(sequences);
      NoteRead(blocks_[i]);
    });
  }

  // Each thread decrypts and decompresses a block; then the visitor gets them in their order.
  Status GiveBlocks() {
    const size_t threads = store_.workers.threads;
    for (size_t first = 0; first < blocks_.size(); first += threads) {
      std::vector<std::unique_ptr<BlockFile>> files(std::min(threads, blocks_.size() - first));
      store_.workers.ForEach(files.size(), [&](size_t i) {
        files[i] = Open(blocks_[first + i]);
        if (files[i] == nullptr || files.size() == 1 || files[i]->ReadAhead()) return;
        files[i] = Open(blocks_[first + i]);  // piece by piece, up to what cannot be read
      });
      for (size_t i = 0; i < files.size(); ++i) {
        ATREST_TRY(GiveBlock(blocks_[first + i], files[i].get()));
        NoteRead(blocks_[first + i]);
      }
    }
    return Status();
  }

  Status GiveBlock(uint64_t number, BlockFile* file) {
    const TreeEntry& entry = EntryOf(number);
    const KeyFile* key = KeyOf(number);
    if (file == nullptr) return Say(entry, 0, WhyLocked(*key), key->cipher.has_value());
    const S2Stream& trouble = file->trouble();
    if (!trouble.why.empty()) ATREST_TRY(Say(entry, trouble.at, trouble.why));
    BlockWalk walk(file->records(), folder_.stream, number);
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    for (uint64_t at = 0; walk.Next(message, unread); at = walk.at()) {
      if (!file->status().ok())
        return Say(entry, at, "the file cannot be read: " + file->status().message());
      if (message) {
        message->opened_by = key != nullptr ? key->opened->by : nullptr;
        ATREST_TRY(Give(entry, number, *message));
      } else {
        unread->stream = folder_.shown;
        unread->file = entry.path;
        unread->replica_of = replica_of_;
        ATREST_TRY(visitor_.See(*unread));
      }
    }
    return Status();
  }

  Status Give(const TreeEntry& entry, uint64_t number, FoundMessage& message) {
    message.stream = folder_.shown;
    message.file = entry.path;
    message.replica_of = replica_of_;
    message.is_deleted =
        message.kind != FoundKind::kTombstone &&
        (deleted_.contains(message.sequence) || files_.IsRemoved(number, message.sequence));
    return visitor_.See(message);
  }

  const StoreToRead& store_;
  const StreamFolder& folder_;
  const StreamFiles& files_;
  MessageVisitor& visitor_;
  const std::string replica_of_;
  const std::vector<uint64_t> blocks_;
  std::set<uint64_t> deleted_;
  size_t blocks_read_ = 0;
  uint64_t bytes_read_ = 0;
};

// What the replicas of one stream have alike, and no other stream has; "" for a stream that is not
// replicated, and where nobody can read it.
std::string IdentityOf(const StreamFolder& folder, const StreamFiles& files) {
  const auto config = ParseJsonMessage(files.meta.json);
  if (files.meta.json.empty() || !config.ok() || !config.value().is_object()) return "";
  const auto replicas = config.value().find("num_replicas");
  const auto created = config.value().find("Created");
  const bool is_replicated = replicas != config.value().end() && replicas->is_number_unsigned() &&
                             replicas->get<uint64_t>() > 1;
  if (!is_replicated || created == config.value().end() || !created->is_string()) return "";
  return folder.called + " " + created->get<std::string>();
}

// By the path of the folder. Only of those whose names are not their own.
std::map<std::string, std::string> IdentitiesOf(const StoreToRead& store,
                                                const std::vector<StreamFolder>& folders,
                                                Keyring& keys) {
  std::map<std::string, std::string> identities;
  for (const StreamFolder& folder : folders) {
    if (folder.is_raft || folder.shown == folder.called) continue;
    const std::string identity = IdentityOf(folder, ReadStreamFiles(store.tree, folder, keys));
    if (!identity.empty()) identities[folder.path] = identity;
  }
  return identities;
}

}  // namespace

Status ReadFolder(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
                  MessageVisitor& visitor) {
  return StreamReader(store, folder, files, visitor).Read();
}

std::vector<ListedStream> ListedStreams(const StoreToRead& store, Keyring& keys) {
  std::vector<StreamFolder> folders = FoldersOf(store);
  const auto identities = IdentitiesOf(store, folders, keys);
  std::vector<ListedStream> streams;
  for (StreamFolder& folder : folders) {
    // The log of a Raft group is what a cluster agreed on, not the messages of a stream.
    if (folder.is_raft && !folder.path.empty()) continue;
    const auto own = identities.find(folder.path);
    const bool is_replica =
        own != identities.end() && std::ranges::count_if(identities, [&](const auto& other) {
                                     return other.second == own->second;
                                   }) > 1;
    std::string replica_of = is_replica ? folder.called : "";
    streams.push_back({std::move(folder), std::move(replica_of)});
  }
  return streams;
}

Status ReadListedStream(const StoreToRead& store, const ListedStream& stream,
                        const StreamFiles& files, MessageVisitor& visitor) {
  StreamReader reader(store, stream.folder, files, visitor, stream.replica_of);
  ATREST_TRY(reader.Read());
  return reader.SayEmptied();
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
