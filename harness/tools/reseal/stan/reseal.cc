#include "harness/tools/reseal/stan/reseal.h"

#include <algorithm>
#include <utility>

#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/thread_budget.h"
#include "harness/stores/tree_source.h"
#include "harness/tools/reseal/raftlog/reseal.h"
#include "harness/tools/reseal/raftlog/snapshot.h"
#include "harness/tools/reseal/stan/cleaning.h"
#include "harness/tools/reseal/stan/slice_reseal.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

using stores::TreeEntry;

constexpr char kRaftLogFile[] = "raft.log";

using Slices = std::map<uint64_t, SliceEntries>;

std::string BaseName(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// By the folder of the channel.
std::map<std::string, Slices> ChannelsIn(const std::vector<TreeEntry>& files) {
  std::map<std::string, Slices> channels;
  for (const TreeEntry& entry : files) {
    const size_t slash = entry.path.rfind('/');
    const auto file = stores::SliceFileOf(BaseName(entry.path));
    if (!file || slash == std::string::npos || entry.kind != TreeEntry::Kind::kStored) continue;
    SliceEntries& slice = channels[entry.path.substr(0, slash)][file->number];
    (file->is_index ? slice.index : slice.data) = &entry;
  }
  return channels;
}

class StanReseal {
 public:
  explicit StanReseal(Work& work)
      : work_(work), store_(work.request.store), checksum_(work.request.crc_polynomial) {}

  Status Run() {
    for (const TreeEntry& entry : store_.files) {
      if (entry.kind == TreeEntry::Kind::kStored) ATREST_TRY(TakeFile(entry));
    }
    for (const auto& [folder, slices] : ChannelsIn(store_.files))
      ATREST_TRY(TakeChannel(folder, slices));
    uint64_t memory = 0;
    for (const SliceReseal& slice : slices_) memory = std::max(memory, slice.memory());
    const stores::Workers workers = stores::WithinMemory(store_.workers, memory);
    ATREST_TRY(workers.ForEachFile(sizes_, [this](size_t i) { return slices_[i].Write(); }));
    for (const SliceReseal& slice : slices_) slice.AddTo(work_.summary);
    SayNext();
    return {};
  }

 private:
  Status TakeChannel(const std::string& folder, const Slices& slices) {
    ChannelEnd end;
    for (const auto& [number, slice] : slices) {
      if (slice.data == nullptr) return Damaged(slice.index->path, "its data file is missing");
      ATREST_TRY(slices_.emplace_back(work_, folder, slice, checksum_).Follow(end));
      sizes_.push_back(slice.data->size);
      work_.known.insert(slice.data->path);
      if (slice.index != nullptr) work_.known.insert(slice.index->path);
    }
    return work_.env.files.MakeDirectories(work_.out.path() + "/" + folder);
  }

  // Any but a slice.
  Status TakeFile(const TreeEntry& entry) {
    const std::string name = BaseName(entry.path);
    if (name == "meta.json") return CopySnapshot(work_, entry);
    if (name == kRaftLogFile) {
      work_.known.insert(entry.path);
      return ResealRaftLog(work_, entry);
    }
    stores::Journal journal = stores::Journal::kServer;
    stores::TreeSource file(store_.tree, entry);
    stores::DamageList damage;
    if (name == stores::kServerFile) {
      const auto server = stores::ReadServer(file, checksum_, damage);
      has_store_ = true;
      is_node_ = is_node_ || (server && !server->node_id.empty());
    } else if (name == stores::kClientsFile) {
      journal = stores::Journal::kClients;
      has_clients_ = true;
      stores::ReadClients(file, checksum_, damage);
    } else if (name == stores::kSubscriptionsFile) {
      journal = stores::Journal::kSubscriptions;
      stores::ReadSubscriptions(file, checksum_, damage);
    } else {
      return {};
    }
    ATREST_TRY(file.status());
    if (!damage.empty()) return Damaged(entry.path, damage.front().why);
    return CopyJournal(work_, entry, journal);
  }

  void SayNext() {
    Summary& summary = work_.summary;
    const Request& request = work_.request;
    // This is how rescue leaves a store whose server.dat it could not read.
    if (!has_store_ && has_clients_) {
      has_store_ = true;
      summary.to_check.emplace_back(
          "server.dat is missing, so the server will create a new one. Start it with its previous "
          "cluster ID (-cluster_id), or clients will not find it.");
    }
    summary.start = request.key ? "with -encrypt" : "without -encrypt";
    if (request.cipher)
      summary.start += std::string(" -encryption_cipher ") + NameOf(*request.cipher);
    if (!has_store_ || (is_node_ && summary.log_entries.empty())) {
      summary.notes.push_back(
          std::string(
              "This is only one of the two directories of a cluster node. Also reseal its ") +
          (has_store_ ? "Raft log (-cluster_log_path)" : "store (-dir)") +
          " before you start the node.");
    }
    const bool is_same_size = request.key.has_value() != summary.opened_by.empty();
    if (is_same_size || !has_store_) return;
    summary.notes.emplace_back(
        "An encrypted message counts 29 bytes more toward max_bytes than a plaintext one. If a "
        "channel is at that limit, encrypting it makes the server remove the oldest messages, and "
        "decrypting it can make removed messages reappear. To check this, give the server's "
        "configuration with --config.");
  }

  Work& work_;
  const stores::StoreToRead& store_;
  const stores::Checksum checksum_;
  std::vector<SliceReseal> slices_;
  std::vector<uint64_t> sizes_;  // of those
  bool has_store_ = false;
  bool has_clients_ = false;
  bool is_node_ = false;
};

}  // namespace

bool HasStanFiles(const std::vector<TreeEntry>& files) {
  return std::ranges::any_of(files, [](const TreeEntry& entry) {
    const std::string name = BaseName(entry.path);
    return name == stores::kServerFile || name == stores::kClientsFile || name == kRaftLogFile;
  });
}

Status ResealStan(Work& work) { return StanReseal(work).Run(); }

}  // namespace atrest::reseal
