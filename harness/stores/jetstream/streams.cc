#include "harness/stores/jetstream/streams.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/json/parse_json.h"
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
        replica_of_(std::move(replica_of)) {}

  // Tombstones come behind what they are for, so they are looked for first.
  Status Read() {
    for (const bool is_first : {true, false}) {
      for (const uint64_t number : folder_.blocks) {
        ATREST_TRY(ReadBlock(number, is_first));
      }
    }
    for (const uint64_t number : files_.missing_blocks) {
      const std::string file = folder_.path + "msgs/" + std::to_string(number) + ".blk";
      ATREST_TRY(visitor_.See(Unread{folder_.shown, file, 0, 0,
                                     "the file is missing, and its messages with it", false,
                                     replica_of_}));
    }
    return Status();
  }

  // An empty block looks right by itself. REQUIRES: Read has found the tombstones.
  Status SayEmptied() {
    for (const uint64_t number : folder_.blocks) {
      const TreeEntry& entry = *folder_.Find("msgs/" + std::to_string(number) + ".blk");
      const auto own = files_.block_indexes.find(number);
      const BlockIndex* index = files_.index ? files_.index->Find(number) : nullptr;
      if (own != files_.block_indexes.end()) index = &own->second;
      const bool has_messages =
          index != nullptr && index->bytes > 0 && !deleted_.contains(index->last.sequence);
      if (entry.size == 0 && has_messages)
        ATREST_TRY(Say(entry, 0, "the file is empty, and the index has messages in it"));
    }
    return Status();
  }

 private:
  Status Say(const TreeEntry& entry, uint64_t at, const std::string& why, bool is_locked = false) {
    return visitor_.See(
        Unread{folder_.shown, entry.path, at, entry.size - at, why, is_locked, replica_of_});
  }

  std::string WhyLocked(const KeyFile& key) const {
    const std::string file = key.path.substr(key.path.rfind('/') + 1);
    if (!key.cipher)
      return "the block is encrypted, and its key file " + file + " is damaged or missing";
    return store_.keys.empty() ? "the block is encrypted: a key is needed"
                               : "the block is encrypted, and no given key opens " + file;
  }

  Status ReadBlock(uint64_t number, bool is_first) {
    const TreeEntry& entry = *folder_.Find("msgs/" + std::to_string(number) + ".blk");
    const auto key = files_.block_keys.find(number);
    const bool is_sealed = key != files_.block_keys.end();
    if (is_sealed && !key->second.opened) {
      return is_first ? Status()
                      : Say(entry, 0, WhyLocked(key->second), key->second.cipher.has_value());
    }
    BlockFile file(store_.tree, entry, is_sealed ? &key->second.opened->seed : nullptr);
    const S2Stream& trouble = file.trouble();
    if (!is_first && !trouble.why.empty()) ATREST_TRY(Say(entry, trouble.at, trouble.why));
    BlockWalk walk(file.records(), folder_.stream, number);
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    for (uint64_t at = 0; walk.Next(message, unread); at = walk.at()) {
      if (!file.status().ok()) {
        return is_first ? Status()
                        : Say(entry, at, "the file cannot be read: " + file.status().message());
      }
      if (is_first) {
        const bool is_tombstone = message && message->kind == FoundKind::kTombstone;
        if (is_tombstone && message->is_right) deleted_.insert(message->sequence);
      } else if (message) {
        message->opened_by = is_sealed ? key->second.opened->by : nullptr;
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
  std::set<uint64_t> deleted_;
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

Status ReadStore(const StoreToRead& store, MessageVisitor& visitor) {
  Keyring keys(store.keys);
  const std::vector<StreamFolder> folders = FoldersOf(store);
  const auto identities = IdentitiesOf(store, folders, keys);
  for (const StreamFolder& folder : folders) {
    // The log of a Raft group is what a cluster agreed on, not the messages of a stream.
    if (folder.is_raft && !folder.path.empty()) continue;
    const auto own = identities.find(folder.path);
    const bool is_replica =
        own != identities.end() && std::ranges::count_if(identities, [&](const auto& other) {
                                     return other.second == own->second;
                                   }) > 1;
    const StreamFiles files = ReadStreamFiles(store.tree, folder, keys);
    StreamReader reader(store, folder, files, visitor, is_replica ? folder.called : "");
    ATREST_TRY(reader.Read());
    ATREST_TRY(reader.SayEmptied());
  }
  return Status();
}

}  // namespace atrest::stores::jetstream
