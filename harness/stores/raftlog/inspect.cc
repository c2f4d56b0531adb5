#include "harness/stores/raftlog/inspect.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/stores/stan/slice_tally.h"
#include "reference/base/assign.h"

namespace atrest::inspect {
namespace {

using stores::BoltPair;
using stores::EntryType;

constexpr char kLogFile[] = "raft.log";
constexpr char kSnapshots[] = "snapshots";
constexpr uint64_t kFileSizeMax = uint64_t{1} << 34;

std::optional<stores::Cipher> CipherOfEntry(const stores::RaftEntry& entry) {
  return entry.type == EntryType::kCommand ? stores::SealedWith(entry.data) : std::nullopt;
}

std::optional<stores::RaftEntry> EntryIn(const BoltPair& pair) {
  return pair.key.size() == 8 ? stores::ReadRaftEntry(pair.value) : std::nullopt;
}

// In a free page, only an entry that lies under its own index counts.
std::optional<stores::RaftEntry> FreedEntryIn(const BoltPair& pair) {
  const auto entry = EntryIn(pair);
  return entry && entry->index == LoadBe64(pair.key.data()) ? entry : std::nullopt;
}

}  // namespace

std::vector<stores::Opener> RaftOpeners(const std::vector<stores::Secret>& keys) {
  std::vector<stores::Opener> openers;
  openers.reserve(keys.size());
  for (const stores::Secret& key : keys)
    openers.emplace_back(stores::Derive(stores::Derivation::kPlain, AsText(key.view()), ""));
  return openers;
}

void RaftReader::AddDamage(const std::string& file, std::optional<uint64_t> page, std::string why) {
  if (page) why = "page " + std::to_string(*page) + ": " + why;
  found_.damage.push_back({file, page, std::move(why)});
}

StoredEntry RaftReader::Decode(const stores::RaftEntry& entry) {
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

std::vector<StoredEntry> RaftReader::ReadPart(size_t part) {
  std::vector<StoredEntry> entries;
  for (const BoltPair& pair : log_->ReadPart(stores::kLogBucket, part)) {
    if (const auto entry = EntryIn(pair)) entries.push_back(Decode(*entry));
  }
  return entries;
}

void RaftReader::ForEachEntry(const std::function<void(StoredEntry&)>& visit) {
  log_->ForEachPair(stores::kLogBucket, [&](const BoltPair& pair) {
    const auto entry = EntryIn(pair);
    if (!entry) return;
    StoredEntry decoded = Decode(*entry);
    visit(decoded);
  });
}

void RaftReader::ForEachFreePage(const std::function<void(RaftFreePage&)>& visit) {
  log_->ForEachFreeLeaf([&](const stores::BoltLeaf& leaf) {
    RaftFreePage page{leaf.page, {}};
    for (const BoltPair& pair : leaf.pairs) {
      if (const auto entry = FreedEntryIn(pair)) page.entries.push_back(Decode(*entry));
    }
    if (!page.entries.empty()) visit(page);
  });
}

uint64_t RaftReader::CountDecrypted(const std::vector<stores::Secret>& keys) {
  if (keys.empty() || encrypted_count_ == 0) return 0;
  std::vector<stores::Opener> openers = RaftOpeners(keys);
  uint64_t count = 0;
  Bytes plaintext;
  log_->ForEachPair(stores::kLogBucket, [&](const BoltPair& pair) {
    const auto entry = EntryIn(pair);
    if (!entry || !CipherOfEntry(*entry)) return;
    const auto decrypts = [&](stores::Opener& key) { return key.OpenInto(entry->data, plaintext); };
    if (std::ranges::any_of(openers, decrypts)) ++count;
  });
  return count;
}

void RaftReader::ReadBuckets() {
  log_->ForEachPair("conf", [&](const BoltPair& pair) {
    found_.conf.push_back(
        {std::string(AsText(pair.key)), Bytes(pair.value.begin(), pair.value.end())});
  });
  log_->ForEachPair("channels", [&](const BoltPair& pair) {
    if (pair.value.size() != 8)
      return AddDamage(kLogFile, pair.page, "a value is not a valid channel ID");
    found_.channels.push_back({std::string(AsText(pair.key)), LoadBe64(pair.value.data())});
  });
  log_->ForEachPair(stores::kLogBucket, [&](const BoltPair& pair) {
    if (pair.key.size() != 8)
      return AddDamage(kLogFile, pair.page, "a key is not a valid log index");
    const auto entry = stores::ReadRaftEntry(pair.value);
    if (!entry) return AddDamage(kLogFile, pair.page, "a value is not a valid log entry");
    ++entry_count_;
    if (CipherOfEntry(*entry)) ++encrypted_count_;
  });
}

// Includes the entries in free pages.
void RaftReader::ForEachEncrypted(
    const std::function<void(const stores::RaftEntry&, stores::Cipher)>& visit) {
  const auto pass = [&](const std::optional<stores::RaftEntry>& entry) {
    if (!entry) return;
    if (const auto cipher = CipherOfEntry(*entry)) visit(*entry, *cipher);
  };
  log_->ForEachPair(stores::kLogBucket, [&](const BoltPair& pair) { pass(EntryIn(pair)); });
  log_->ForEachFreeLeaf([&](const stores::BoltLeaf& leaf) {
    for (const BoltPair& pair : leaf.pairs) pass(FreedEntryIn(pair));
  });
}

// Nonces count upwards, so the first pass needs only a few runs to find those that occur twice.
void RaftReader::FindNonceReuse() {
  NumberRuns nonces;
  ForEachEncrypted([&](const stores::RaftEntry& entry, stores::Cipher cipher) {
    AppendRun(nonces, NonceRun(cipher, stores::NonceOf(entry.data)));
  });
  const NumberRuns repeated = OverlapsOf(std::move(nonces));
  if (repeated.empty()) return;
  struct Use {
    std::set<stores::Digest32> data;
    std::set<uint64_t> indexes;
  };
  std::map<std::pair<stores::Cipher, stores::NonceBytes>, Use> uses;
  ForEachEncrypted([&](const stores::RaftEntry& entry, stores::Cipher cipher) {
    const stores::NonceBytes nonce = stores::NonceOf(entry.data);
    if (!ContainsFirstOf(repeated, NonceRun(cipher, nonce))) return;
    Use& use = uses[{cipher, nonce}];
    use.data.insert(stores::Sha256({entry.data}));
    use.indexes.insert(entry.index);
  });
  for (const auto& [sealed, use] : uses) {
    if (use.data.size() < 2) continue;
    found_.nonce_reuse.push_back(
        {sealed.first, sealed.second, {use.indexes.begin(), use.indexes.end()}});
  }
  std::ranges::stable_sort(found_.nonce_reuse, {},
                           [](const RaftNonceReuse& reuse) { return reuse.indexes.front(); });
}

void RaftReader::ReadSnapshot(env::FileSystem& files, const std::string& directory,
                              const std::string& name) {
  const std::string path = std::string(kSnapshots) + "/" + name;
  const auto read = [&](const char* file) {
    return env::ReadWhole(files, directory + "/" + path + "/" + file, kFileSizeMax);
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

Status RaftReader::ReadSnapshots(env::FileSystem& files, const std::string& directory) {
  const std::string path = directory + "/" + kSnapshots;
  if (!files.Exists(path)) return Status();
  ATREST_ASSIGN(const auto entries, files.List(path));
  for (const env::DirectoryEntry& entry : entries) {
    if (entry.is_directory && !entry.name.ends_with(".tmp"))
      ReadSnapshot(files, directory, entry.name);
  }
  return Status();
}

Result<RaftReader> RaftReader::Open(env::FileSystem& files, const std::string& directory,
                                    const std::vector<stores::Secret>& keys, bool keep_payloads) {
  RaftReader reader;
  ATREST_ASSIGN(reader.log_, stores::RaftLogFile::Open(files, directory + "/" + kLogFile));
  reader.openers_ = RaftOpeners(keys);
  const stores::BoltFile& bolt = reader.log_->outline();
  reader.found_.metas = bolt.metas;
  reader.found_.payloads_kept = keep_payloads;
  if (bolt.meta == nullptr) reader.AddDamage(kLogFile, std::nullopt, "both meta pages are damaged");
  for (const stores::BoltDamage& damage : bolt.damages) {
    if (!damage.is_odd) reader.AddDamage(kLogFile, damage.page, damage.what);
  }
  reader.ReadBuckets();
  reader.FindNonceReuse();
  ATREST_TRY(reader.ReadSnapshots(files, directory));
  // A page that is absent sorts first.
  std::ranges::stable_sort(reader.found_.damage, [](const RaftDamage& a, const RaftDamage& b) {
    return std::tie(a.file, a.page) < std::tie(b.file, b.page);
  });
  return reader;
}

bool IsRaftDirectory(env::FileSystem& files, const std::string& directory) {
  return files.Exists(directory + "/" + kLogFile);
}

Result<RaftInspection> InspectRaft(env::FileSystem& files, const std::string& directory,
                                   const std::vector<stores::Secret>& keys, bool keep_payloads) {
  ATREST_ASSIGN(RaftReader reader, RaftReader::Open(files, directory, keys, keep_payloads));
  RaftInspection inspection = reader.summary();
  reader.ForEachEntry([&](StoredEntry& entry) { inspection.entries.push_back(std::move(entry)); });
  reader.ForEachFreePage(
      [&](RaftFreePage& page) { inspection.free_pages.push_back(std::move(page)); });
  return inspection;
}

}  // namespace atrest::inspect
