#include "harness/tools/rescue/jetstream/raft_rescue.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/copies/jetstream/index_writer.h"
#include "harness/tools/copies/jetstream/stream_writer.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::KeyFile;
using stores::jetstream::MetaGroup;
using stores::jetstream::Peers;
using stores::jetstream::RaftFolder;
using stores::jetstream::RaftGroup;
using stores::jetstream::RaftLog;
using stores::jetstream::RaftLogState;
using stores::jetstream::SnapshotIndexOf;

constexpr size_t kPeerIdBytes = 8;

std::string TargetOf(const StreamCopy& group) {
  const std::string& account = group.folder.account;
  return "jetstream/" + (account.empty() ? "$SYS" : account) + "/_js_/" + group.folder.name + "/";
}

bool IsDamaged(const StreamCopy& group, const RaftGroup& raft, const std::string& path) {
  return std::ranges::find(raft.damage, group.folder.PathOf(path), &stores::Unread::file) !=
         raft.damage.end();
}

// The file has no checksum, so zeros or other damage can look like a list of peers.
bool IsPlausible(const Peers& peers) {
  const auto is_id = [](const std::string& id) {
    return id.size() == kPeerIdBytes &&
           std::ranges::all_of(id, [](unsigned char letter) { return std::isalnum(letter) != 0; });
  };
  return !peers.ids.empty() && peers.cluster_size >= peers.ids.size() &&
         std::ranges::all_of(peers.ids, is_id);
}

Bytes EncodePeers(const Peers& peers) {
  Bytes file;
  AppendLe(file, peers.cluster_size, 4);
  AppendLe(file, peers.ids.size(), 4);
  for (const std::string& id : peers.ids) Append(file, AsBytes(id));
  AppendLe(file, 0, 2);  // whether the node extends another domain is undetermined
  return file;
}

// The state of the log of a stream or consumer, and the last membership that it records.
MetaGroup ReadDataGroup(const RaftFolder& folder) {
  MetaGroup group;
  RaftLog log(folder);
  if (log.snapshot()) group.peers = log.snapshot()->peers;
  while (log.Next()) {
    const auto& parts = log.entry().parts;
    for (size_t i = 0; i < parts.types.size() && !log.entry().follows_gap; ++i) {
      if (parts.types[i] == stores::jetstream::kPeerStateEntry)
        group.peers = stores::jetstream::ReadPeers(parts.data[i]);
    }
  }
  group.log = log.state();
  return group;
}

}  // namespace

Status RaftRescue::Write(const StreamCopy& group) {
  findings_.repaired.insert(findings_.repaired.end(), group.repaired.begin(), group.repaired.end());
  const RaftGroup raft = ReadRaftGroup(group.store->tree, group.folder);
  if (stores::jetstream::IsGroupInMemory(group.folder)) return CopyMemoryGroup(group, raft);
  const RaftFolder folder{&group.store->tree, group.folder, group.files};
  const bool is_metadata = group.folder.name == stores::jetstream::kMetaGroupName;
  const MetaGroup read = is_metadata ? ReadMetaGroup(folder) : ReadDataGroup(folder);
  const RaftLogState& log = read.log;
  if (!is_metadata && !log.loss.empty()) {
    findings_.to_check.push_back(
        "The Raft group " + group.folder.name +
        (log.last_index == 0 ? " was left out" : " ends early") + " because " + log.loss +
        ". Changes that were only in its log are lost unless another node has them");
    if (log.last_index == 0) return {};
  }
  // What is left of the group is written in a form that lets the node catch up with the others.
  ATREST_TRY(WritePeersAndTerm(group, raft, read));
  if (!log.snapshot.empty()) ATREST_TRY(CopyFile(group, log.snapshot));
  for (const auto& [path, entry] : group.folder.files) {
    if (SnapshotIndexOf(path) && IsDamaged(group, raft, path) && log.loss.empty())
      findings_.repaired.push_back("left out " + entry.path + ", which is damaged and not needed");
  }
  if (raft.commit && *raft.commit <= log.last_index) ATREST_TRY(CopyFile(group, "commit.idx"));
  return log.is_intact ? CopyLog(group) : RewriteLog(group, folder, log);
}

Status RaftRescue::CopyFile(const StreamCopy& group, const std::string& path) {
  const stores::TreeEntry* entry = group.folder.Find(path);
  return entry == nullptr ? Status() : out_.Copy(group.store->tree, *entry, TargetOf(group) + path);
}

// SUFFIX is "" for meta.key and ":N" for the key file of block N.
Status RaftRescue::CopyKeyFile(const StreamCopy& group, const std::string& path, const KeyFile& key,
                               const std::string& suffix) {
  if (!key.opened) return {};
  if (!(key.opened->by->key == key_->key)) ++reencrypted_;
  const std::string& name = group.folder.name;
  return out_.Put(TargetOf(group) + path, sealer_->KeyFile(key.opened->seed, name, name + suffix));
}

// meta.key protects only meta.inf, which no server reads, and index.db, which a server rebuilds.
// If it is lost, the server creates all three again.
Status RaftRescue::CopyLog(const StreamCopy& group) {
  const auto& meta_key = group.files.meta.key;
  const bool keeps_meta_files = !group.is_sealed() || (meta_key && meta_key->opened);
  if (keeps_meta_files) {
    if (meta_key) ATREST_TRY(CopyKeyFile(group, "meta.key", *meta_key, ""));
    for (const char* path : {"meta.inf", "meta.sum", "msgs/index.db"})
      ATREST_TRY(CopyFile(group, path));
  } else {
    findings_.repaired.push_back(group.folder.PathOf("meta.key") +
                                 " is unusable; the server will create a new one");
  }
  for (const auto& [number, key] : group.files.block_keys) {
    const std::string block = std::to_string(number);
    ATREST_TRY(CopyKeyFile(group, "msgs/" + block + ".key", key, ":" + block));
  }
  std::set<std::string> keyless;
  for (const uint64_t number :
       analysis::jetstream::EmptyBlocksWithoutKey(group.folder, group.files))
    keyless.insert(group.folder.BlockEntry(number).path);
  for (const auto& [path, entry] : group.folder.files) {
    if (!path.starts_with("msgs/") || path.ends_with(".key") || path == "msgs/index.db") continue;
    if (keyless.contains(entry.path)) {
      findings_.repaired.push_back("left out " + entry.path + ", an empty block without a key");
    } else {
      ATREST_TRY(CopyFile(group, path));
    }
  }
  return {};
}

Status RaftRescue::CopyMemoryGroup(const StreamCopy& group, const RaftGroup& raft) {
  for (const auto& [path, entry] : group.folder.files) {
    if (IsDamaged(group, raft, path)) {
      findings_.repaired.push_back(entry.path + " is damaged; the server will create a new one");
    } else {
      ATREST_TRY(CopyFile(group, path));
    }
  }
  return {};
}

Status RaftRescue::RewriteLog(const StreamCopy& group, const RaftFolder& folder,
                              const RaftLogState& state) {
  if (state.last_index == 0) return {};
  const std::string target = TargetOf(group);
  const std::string& name = group.folder.name;
  JetstreamSealer* const sealer = group.is_sealed() ? sealer_ : nullptr;
  // Servers encrypt Raft logs with ChaCha20, whichever cipher is configured.
  constexpr stores::Cipher kCipher = stores::Cipher::kChaCha;
  std::optional<stores::jetstream::Seed> seed;
  Bytes configuration = ToBytes(group.files.meta.json.empty() ? "{}" : group.files.meta.json);
  if (sealer != nullptr) {
    seed = sealer->NewSeed(kCipher);
    configuration = sealer->Seal(*seed, configuration);
    ATREST_TRY(out_.Put(target + "meta.key", sealer->NewKeyFile(*seed, name, name)));
  }
  ATREST_TRY(PutMetafile(out_, target, name, configuration));
  WriterTuning tuning;
  if (!group.folder.indexed_blocks.empty()) tuning.indexes = IndexForm::kEither;
  StreamWriter writer(out_, {target, name, name}, sealer, kCipher, 1, tuning);
  for (RaftLog log(folder); log.Next() && !log.entry().follows_gap;) {
    const stores::jetstream::RaftEntry& entry = log.entry();
    stores::FoundMessage record;
    record.sequence = entry.index;
    record.timestamp_ns = entry.timestamp_ns;
    record.payload = entry.payload;
    ATREST_TRY(writer.Add(record));
  }
  findings_.repaired.push_back("rebuilt the log of " +
                               (name == stores::jetstream::kMetaGroupName
                                    ? "the cluster metadata"
                                    : "the Raft group " + name) +
                               " up to entry " + std::to_string(state.last_index));
  return writer.Finish({state.last_index, 0}, seed);
}

Status RaftRescue::WritePeersAndTerm(const StreamCopy& group, const RaftGroup& raft,
                                     const MetaGroup& meta) {
  if (raft.peers && IsPlausible(*raft.peers)) {
    ATREST_TRY(CopyFile(group, "peers.idx"));
  } else if (meta.peers && IsPlausible(*meta.peers)) {
    ATREST_TRY(out_.Put(TargetOf(group) + "peers.idx", EncodePeers(*meta.peers)));
    findings_.repaired.push_back("rebuilt " + group.folder.PathOf("peers.idx"));
  }
  if (raft.term >= meta.log.last_term && !IsDamaged(group, raft, "tav.idx"))
    return CopyFile(group, "tav.idx");
  // A node's term must not be lower than the term of its last entry.
  Bytes term_and_vote;
  AppendLe(term_and_vote, std::max(raft.term, meta.log.last_term), 8);
  AppendLe(term_and_vote, 0, kPeerIdBytes);
  findings_.repaired.push_back("rebuilt " + group.folder.PathOf("tav.idx"));
  return out_.Put(TargetOf(group) + "tav.idx", term_and_vote);
}

}  // namespace atrest::rescue
