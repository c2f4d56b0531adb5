#include "harness/stores/raftlog/inspect.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::inspect {
namespace {

using stores::BoltPair;
using stores::EntryType;

constexpr char kLogFile[] = "raft.log";
constexpr char kSnapshots[] = "snapshots";
constexpr uint64_t kFileSizeMax = uint64_t{1} << 34;

class RaftInspector {
 public:
  RaftInspector(env::FileSystem& files, const std::string& directory,
                const std::vector<stores::Secret>& keys)
      : files_(files), directory_(directory) {
    for (const stores::Secret& key : keys) {
      openers_.emplace_back(stores::Derive(stores::Derivation::kPlain, AsText(key.view()), ""));
    }
  }

  Status Run();
  RaftInspection Take() { return std::move(found_); }

 private:
  struct Use {
    std::set<Bytes> data;
    std::set<uint64_t> indexes;
  };

  StoredEntry Look(const stores::RaftEntry& entry);
  void ReadEntries(const std::vector<BoltPair>& pairs);
  void ReadChannels(const std::vector<BoltPair>& pairs);
  void ReadFreePage(const stores::BoltLeaf& leaf);
  void FindNonceReuse();
  Status ReadSnapshots();
  void ReadSnapshot(const std::string& name);
  void AddDamage(const std::string& file, std::optional<uint64_t> page, std::string why) {
    if (page) why = "page " + std::to_string(*page) + ": " + why;
    found_.damage.push_back({file, page, std::move(why)});
  }

  env::FileSystem& files_;
  const std::string directory_;
  std::vector<stores::Opener> openers_;
  std::map<std::pair<stores::Cipher, stores::NonceBytes>, Use> uses_;
  RaftInspection found_;
};

StoredEntry RaftInspector::Look(const stores::RaftEntry& entry) {
  StoredEntry looked;
  looked.index = entry.index;
  looked.term = entry.term;
  looked.type = entry.type;
  looked.appended_at = entry.at;
  looked.data.assign(entry.data.begin(), entry.data.end());
  const bool is_command = entry.type == EntryType::kCommand;
  if (is_command) looked.cipher = stores::SealedWith(entry.data);
  if (looked.cipher) {
    looked.nonce = stores::NonceOf(entry.data);
    Use& use = uses_[{*looked.cipher, looked.nonce}];
    use.data.insert(looked.data);
    use.indexes.insert(entry.index);
    for (size_t i = 0; i < openers_.size(); ++i) {
      auto opened = openers_[i].Open(entry.data);
      if (!opened) continue;
      looked.opened_by.push_back(i + 1);
      if (!looked.plaintext) looked.plaintext = std::move(opened);
    }
  } else {
    looked.plaintext = looked.data;
  }
  if (is_command && looked.plaintext) looked.operation = stores::DetailsOf(*looked.plaintext);
  return looked;
}

void RaftInspector::ReadEntries(const std::vector<BoltPair>& pairs) {
  for (const BoltPair& pair : pairs) {
    const auto entry = stores::ReadRaftEntry(pair.value);
    if (pair.key.size() != 8) {
      AddDamage(kLogFile, pair.page, "a key is not a valid log index");
    } else if (!entry) {
      AddDamage(kLogFile, pair.page, "a value is not a valid log entry");
    } else {
      found_.entries.push_back(Look(*entry));
    }
  }
}

void RaftInspector::ReadChannels(const std::vector<BoltPair>& pairs) {
  for (const BoltPair& pair : pairs) {
    if (pair.value.size() == 8) {
      found_.channels.push_back({std::string(AsText(pair.key)), LoadBe64(pair.value.data())});
    } else {
      AddDamage(kLogFile, pair.page, "a value is not a valid channel ID");
    }
  }
}

// What lingers in a page that is free: entries under their own index.
void RaftInspector::ReadFreePage(const stores::BoltLeaf& leaf) {
  RaftFreePage page{leaf.page, {}};
  for (const BoltPair& pair : leaf.pairs) {
    if (pair.key.size() != 8) continue;
    const auto entry = stores::ReadRaftEntry(pair.value);
    if (entry && entry->index == LoadBe64(pair.key.data())) page.entries.push_back(Look(*entry));
  }
  if (!page.entries.empty()) found_.free_pages.push_back(std::move(page));
}

void RaftInspector::FindNonceReuse() {
  for (const auto& [sealed, use] : uses_) {
    if (use.data.size() < 2) continue;
    found_.nonce_reuse.push_back(
        {sealed.first, sealed.second, {use.indexes.begin(), use.indexes.end()}});
  }
  std::ranges::stable_sort(found_.nonce_reuse, {},
                           [](const RaftNonceReuse& reuse) { return reuse.indexes.front(); });
}

void RaftInspector::ReadSnapshot(const std::string& name) {
  const std::string path = std::string(kSnapshots) + "/" + name;
  const auto read = [&](const char* file) {
    return env::ReadWhole(files_, directory_ + "/" + path + "/" + file, kFileSizeMax);
  };
  const auto why = [](const Result<Bytes>& file, const char* otherwise) {
    return file.ok() ? otherwise : file.status().message();
  };
  const auto json = read("meta.json");
  auto meta = json.ok() ? stores::ReadAnySnapshotMeta(json.value()) : std::nullopt;
  if (!meta) {
    return AddDamage(path + "/meta.json", std::nullopt,
                     why(json, "it is not valid snapshot metadata"));
  }
  StoredSnapshot snapshot{name, *std::move(meta), false, std::nullopt};
  const auto state = read("state.bin");
  if (state.ok()) {
    snapshot.crc_ok = snapshot.meta.crc == stores::Crc64(state.value());
    snapshot.state = stores::ReadSnapshotState(state.value());
  }
  if (!snapshot.state) {
    AddDamage(path + "/state.bin", std::nullopt, why(state, "it is not a valid snapshot state"));
  }
  found_.snapshots.push_back(std::move(snapshot));
}

Status RaftInspector::ReadSnapshots() {
  const std::string path = directory_ + "/" + kSnapshots;
  if (!files_.Exists(path)) return Status();
  ATREST_ASSIGN(const auto entries, files_.List(path));
  for (const env::DirectoryEntry& entry : entries) {
    if (entry.is_directory && !entry.name.ends_with(".tmp")) ReadSnapshot(entry.name);
  }
  return Status();
}

Status RaftInspector::Run() {
  ATREST_ASSIGN(const auto file, env::ReadWhole(files_, directory_ + "/" + kLogFile, kFileSizeMax));
  stores::BoltFile bolt;
  stores::ReadBoltFile(file, bolt);
  found_.metas = bolt.metas;
  if (bolt.meta == nullptr) AddDamage(kLogFile, std::nullopt, "both meta pages are damaged");
  for (const stores::BoltDamage& damage : bolt.damages) {
    if (!damage.is_odd) AddDamage(kLogFile, damage.page, damage.what);
  }
  for (const BoltPair& pair : bolt.buckets["conf"]) {
    found_.conf.push_back(
        {std::string(AsText(pair.key)), Bytes(pair.value.begin(), pair.value.end())});
  }
  ReadChannels(bolt.buckets["channels"]);
  ReadEntries(bolt.buckets["logs"]);
  for (const stores::BoltLeaf& leaf : stores::FreeLeaves(file, bolt)) ReadFreePage(leaf);
  FindNonceReuse();
  ATREST_TRY(ReadSnapshots());
  // A page that is absent sorts first.
  std::ranges::stable_sort(found_.damage, [](const RaftDamage& a, const RaftDamage& b) {
    return std::tie(a.file, a.page) < std::tie(b.file, b.page);
  });
  return Status();
}

}  // namespace

bool IsRaftDirectory(env::FileSystem& files, const std::string& directory) {
  return files.Exists(directory + "/" + kLogFile);
}

Result<RaftInspection> InspectRaft(env::FileSystem& files, const std::string& directory,
                                   const std::vector<stores::Secret>& keys, bool keep_payloads) {
  RaftInspector inspector(files, directory, keys);
  ATREST_TRY(inspector.Run());
  RaftInspection inspection = inspector.Take();
  inspection.payloads_kept = keep_payloads;
  return inspection;
}

}  // namespace atrest::inspect
