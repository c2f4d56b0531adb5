#include "harness/tools/rescue/jetstream/rescue.h"

#include <algorithm>
#include <set>

#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/common/jetstream/cluster_check.h"
#include "harness/tools/common/new_key.h"
#include "harness/tools/rescue/jetstream/raft_rescue.h"
#include "harness/tools/rescue/jetstream/stream_rescue.h"

namespace atrest::rescue {
namespace {

using stores::NamedKey;
using stores::NamedKeys;
using stores::StoreToRead;
using stores::jetstream::KeyFile;
using stores::jetstream::Keyring;

constexpr char kUnsafeMetadataAdvice[] =
    "Do not start this node in a cluster yet: the cluster could delete its streams about 30 "
    "seconds later. Rescue the other nodes first. If more than half of all nodes have intact "
    "metadata, start those, check that they list every stream, and only then start this node. "
    "Otherwise, pass all nodes to one `atrest rescue` command and run the result as a single "
    "server, without a cluster configuration.";

std::vector<const KeyFile*> KeyFilesOf(const StreamCopy& copy) {
  std::vector<const KeyFile*> keys;
  if (copy.files.meta.key) keys.push_back(&*copy.files.meta.key);
  for (const auto& [number, key] : copy.files.block_keys) keys.push_back(&key);
  for (const auto& consumer : copy.files.consumers) {
    if (consumer.meta.key) keys.push_back(&*consumer.meta.key);
  }
  return keys;
}

std::string AccountOf(const StreamCopy& copy) {
  return copy.folder.account.empty() ? "$G" : copy.folder.account;
}

}  // namespace

Status JetstreamRescue::ReadAll() {
  for (size_t i = 0; i < request_.stores.size(); ++i) {
    const StoreToRead& given = request_.stores[i];
    RepairedTree& tree = trees_.emplace_back(given.tree);
    const StoreToRead& store = stores_.emplace_back(
        StoreToRead{tree, given.files, given.place, given.keys, given.workers});
    Keyring keys(store.keys);
    const size_t first = copies_.size();
    for (auto& folder : stores::jetstream::FoldersOf(store)) {
      StreamCopy& copy = copies_.emplace_back();
      copy.store = &store;
      copy.store_name = request_.names[i];
      copy.files = stores::jetstream::ReadStreamFiles(tree, folder, keys);
      copy.folder = std::move(folder);
      if (copy.folder.is_raft) copy.repaired = RepairSnapshotBits(copy.folder, tree);
    }
    RepairStore(first, tree, keys);
    for (size_t at = first; at < copies_.size(); ++at) {
      if (!copies_[at].folder.is_raft) ATREST_TRY(Look(copies_[at]));
      CountKeys(copies_[at]);
    }
  }
  std::set<Group> raft_names;
  for (const StreamCopy& copy : copies_) {
    if (copy.folder.is_raft) {
      raft_names.emplace(copy.folder.account, copy.folder.name);
      raft_groups_.push_back(&copy);
    } else {
      streams_[{AccountOf(copy), copy.folder.stream}].push_back(&copy);
    }
  }
  const bool has_several =
      std::ranges::any_of(streams_, [](const auto& stream) { return stream.second.size() > 1; });
  is_merged_ = request_.stores.size() > 1 || has_several || raft_names.size() < raft_groups_.size();
  is_single_server_ = is_merged_ || raft_groups_.empty();
  return Status();
}

// With the keys that open something in the store, which COPIES from FIRST on are of.
void JetstreamRescue::RepairStore(size_t first, RepairedTree& tree, Keyring& keys) {
  NamedKeys proven;
  for (size_t i = first; i < copies_.size(); ++i) {
    for (const KeyFile* key : KeyFilesOf(copies_[i])) {
      if (!key->opened) continue;
      const NamedKey& by = *key->opened->by;
      if (std::ranges::find(proven, by.name, &NamedKey::name) == proven.end()) proven.push_back(by);
    }
  }
  if (proven.empty()) return;
  constexpr int kRounds = 2;  // what a repaired key file seals may have a wrong bit, too
  for (size_t i = first; i < copies_.size(); ++i) {
    StreamCopy& copy = copies_[i];
    for (int round = 0; round < kRounds; ++round) {
      const auto repaired = RepairBits(copy.folder, copy.files, proven, tree);
      if (repaired.empty()) break;
      copy.repaired.insert(copy.repaired.end(), repaired.begin(), repaired.end());
      copy.files = stores::jetstream::ReadStreamFiles(tree, copy.folder, keys);
    }
  }
}

void JetstreamRescue::CountKeys(const StreamCopy& copy) {
  for (const KeyFile* key : KeyFilesOf(copy)) {
    if (key->opened) {
      ++opened_[key->opened->by->name];
    } else if (key->cipher) {
      ++report_.locked;
    }
  }
}

// Whether it opens something in the stores, under whatever name it was given.
bool JetstreamRescue::HasOpened(const NamedKey& key) const {
  return std::ranges::any_of(request_.stores.front().keys, [&](const NamedKey& other) {
    return opened_.contains(other.name) && other.key == key.key;
  });
}

// The reading of the given key that a server has used; of a key that is new to the store, the text
// alone: no server's configuration has a byte order mark or a line end in it.
void JetstreamRescue::ChooseStanding() {
  if (request_.standing.empty()) return;
  const auto used =
      std::ranges::find_if(request_.standing, [&](const NamedKey& key) { return HasOpened(key); });
  standing_ = used != request_.standing.end() ? &*used : &AsTyped(request_.standing);
  sealer_.emplace(standing_->key, entropy_);
}

std::vector<std::string> JetstreamRescue::TakenIn(const Group& but) const {
  std::vector<std::string> taken;
  for (const auto& [group, copies] : streams_) {
    if (group == but || group.first != but.first) continue;
    for (const StreamCopy* copy : copies) {
      const auto subjects = SubjectsOf(copy->files.meta.json);
      taken.insert(taken.end(), subjects.begin(), subjects.end());
      if (!subjects.empty()) break;
    }
  }
  return taken;
}

Status JetstreamRescue::WriteStreams() {
  for (const auto& [group, copies] : streams_) {
    StreamRescue stream(out_, copies,
                        {sealer_ ? &*sealer_ : nullptr, standing_, is_single_server_,
                         request_.configurations, TakenIn(group)});
    auto rescued = stream.Run();
    ATREST_TRY(rescued.status());
    if (rescued.value().is_written) {
      written_[stream.place().folder] = stream.written();
      is_sealed_ = is_sealed_ || stream.is_sealed();
    }
    report_.streams.push_back(std::move(rescued).value());
  }
  return Status();
}

Status JetstreamRescue::WriteRaftGroups() {
  RaftRescue raft(out_, sealer_ ? &*sealer_ : nullptr, standing_, report_.cluster);
  for (const StreamCopy* group : raft_groups_) ATREST_TRY(raft.Write(*group));
  if (raft.reencrypted() > 0) {
    report_.cluster.repaired.push_back(
        "re-encrypted " + std::to_string(raft.reencrypted()) +
        " of the Raft groups' key files with the key of the new store");
  }
  return Status();
}

Status JetstreamRescue::CheckCluster() {
  ClusterCheck check;
  for (const StreamCopy& copy : copies_) ATREST_TRY(check.Add(copy));
  report_.cluster.to_check = check.Problems();
  is_metadata_unsafe_ = !report_.cluster.to_check.empty();
  return Status();
}

// By the one key that the server will have.
Status JetstreamRescue::Verify() {
  stores::PosixTree tree(out_.path());
  auto files = tree.List();
  ATREST_TRY(files.status());
  const StoreToRead store{
      tree, std::move(files).value(), out_.path(),
      standing_ == nullptr ? stores::NamedKeys() : stores::NamedKeys{*standing_},
      request_.stores.front().workers};
  Keyring keys(store.keys);
  size_t found = 0;
  ClusterCheck cluster;
  for (auto& folder : stores::jetstream::FoldersOf(store)) {
    if (folder.is_raft && folder.name != stores::jetstream::kMetaGroupName) continue;
    StreamCopy copy;
    copy.store = &store;
    copy.files = stores::jetstream::ReadStreamFiles(tree, folder, keys);
    copy.folder = std::move(folder);
    ATREST_TRY(cluster.Add(copy));
    if (copy.folder.is_raft) continue;
    ATREST_TRY(Look(copy));
    const auto wanted = written_.find(copy.folder.path);
    const bool is_same = wanted != written_.end() && wanted->second == copy.live &&
                         copy.unread.empty() && !copy.files.meta.json.empty();
    if (!is_same) {
      const std::string why = !copy.unread.empty() ? copy.unread[0].file + ": " + copy.unread[0].why
                              : !copy.files.damage.empty()
                                  ? copy.files.damage[0].file + ": " + copy.files.damage[0].why
                                  : std::to_string(copy.live.count()) + " messages";
      return Status(Code::kCorrupt, "verification of the new copy of " + copy.folder.shown +
                                        " failed (" + why + ")");
    }
    ++found;
  }
  if (!is_single_server_ && !is_metadata_unsafe_) {
    // The new store must pass the check that the input passed.
    for (std::string& problem : cluster.Problems()) {
      report_.cluster.to_check.push_back(std::move(problem));
      is_metadata_unsafe_ = true;
    }
  }
  return found == written_.size()
             ? Status()
             : Status(Code::kCorrupt,
                      "verification failed: a stream is missing from the new store");
}

// Somebody who gives a configuration takes it to be used.
void JetstreamRescue::SayUnused() {
  for (const GivenConfiguration& given : request_.configurations) {
    bool is_there = false;
    bool is_used = false;
    for (const auto& [group, copies] : streams_) {
      if (group.second != given.stream) continue;
      is_there = true;
      is_used = is_used || std::ranges::all_of(copies, [](const StreamCopy* copy) {
                  return copy->files.meta.json.empty();
                });
    }
    if (is_used) continue;
    report_.next.push_back(given.source + " was not used because " +
                           (is_there ? "the store still has the configuration of "
                                     : "the store has no stream named ") +
                           given.stream + ".");
  }
}

void JetstreamRescue::SayNext() {
  if (!report_.has_any()) return;
  SayUnused();
  if (is_metadata_unsafe_) report_.next.emplace_back(kUnsafeMetadataAdvice);
  std::string start = is_metadata_unsafe_ ? "When it is safe to start, run" : "Start";
  start += " the server with the new directory as its store_dir";
  if (is_sealed_) {
    start += ". Keep the same cipher and use " + standing_->name;
  } else if (standing_ != nullptr) {
    start += " and without a key, because the store is not encrypted";
  }
  start += ".";
  report_.next.push_back(start);
  if (is_sealed_ && !HasOpened(*standing_)) {
    report_.next.push_back(
        "That key is new: it decrypted nothing in the input. If the server is configured with a "
        "different key, run the command again and pass that key with --seal-with.");
  }
  if (is_metadata_unsafe_) return;
  if (is_single_server_) {
    report_.next.emplace_back(
        "This store is for a single server. Do not add a cluster configuration: a cluster would "
        "delete these streams, because its metadata does not list them.");
  } else {
    report_.next.emplace_back(
        "This is one node of a cluster. Keep its server name and system account, and rescue every "
        "other node into its own directory before you start any of them. To get one store for a "
        "single server instead, pass all nodes to one `atrest rescue` command.");
  }
}

Result<Report> JetstreamRescue::Run() {
  report_.what = "a JetStream store";
  if (request_.stores.size() > 1) {
    report_.what = std::to_string(request_.stores.size()) + " JetStream stores";
  }
  report_.opened = "key file";
  ATREST_TRY(ReadAll());
  ChooseStanding();
  report_.keys = UsesOf(request_.stores.front().keys, opened_);
  ATREST_TRY(WriteStreams());
  if (!is_merged_ && report_.has_any()) ATREST_TRY(CheckCluster());
  if (!is_single_server_) ATREST_TRY(WriteRaftGroups());
  if (report_.has_any()) ATREST_TRY(Verify());
  SayNext();
  return std::move(report_);
}

}  // namespace atrest::rescue
