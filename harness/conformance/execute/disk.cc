#include "harness/conformance/execute/disk.h"

#include "harness/conformance/execute/workspace.h"
#include "harness/stores/raftlog/inspect.h"
#include "harness/stores/stan/inspect.h"
#include "harness/stores/stan/kind_names.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

verdict::DiskMessage Shown(const std::string& channel, const inspect::StoredMessage& stored,
                           const std::vector<std::string>& key_names) {
  verdict::DiskMessage message;
  message.channel = channel;
  message.sequence = stored.place.sequence;
  message.subject = stored.subject;
  message.data_size = stored.data_size.value_or(0);
  if (stored.cipher) {
    message.cipher = stores::NameOf(*stored.cipher);
    message.nonce = AsText(stored.nonce);
  }
  for (const inspect::KeyNumber number : stored.opened_by)
    message.opened_by.push_back(key_names.at(number - 1));
  if (stored.payload) message.payload = AsText(*stored.payload);
  return message;
}

std::string Shown(const inspect::NonceReuse& reuse) {
  std::string text = "channel " + reuse.channel + ", nonce " + ToHex(reuse.nonce) + ", sequences";
  for (const inspect::Place& place : reuse.at) text += " " + std::to_string(place.sequence);
  return text;
}

std::vector<stores::Secret> SecretsOf(const std::vector<std::string>& key_names,
                                      const std::map<std::string, std::string>& keys) {
  std::vector<stores::Secret> secrets;
  for (const std::string& name : key_names) secrets.emplace_back(AsBytes(keys.at(name)));
  return secrets;
}

verdict::DiskLogEntry Shown(const inspect::StoredEntry& stored, bool is_freed,
                            const std::vector<std::string>& key_names) {
  verdict::DiskLogEntry entry;
  entry.index = stored.index;
  entry.is_freed = is_freed;
  if (stored.cipher) entry.cipher = stores::NameOf(*stored.cipher);
  for (const inspect::KeyNumber number : stored.opened_by)
    entry.opened_by.push_back(key_names.at(number - 1));
  if (!stored.operation || stored.operation->sequences.empty()) return entry;
  entry.channel = stored.operation->channel;
  entry.sequences = stored.operation->sequences;
  return entry;
}

// What the Raft directory DIRECTORY shows, into DISK; nothing where there is none.
Status AddRaft(env::FileSystem& files, const std::string& directory,
               const std::vector<std::string>& key_names,
               const std::map<std::string, std::string>& keys, verdict::Disk& disk) {
  if (!inspect::IsRaftDirectory(files, directory)) return Status();
  ATREST_ASSIGN(const auto raft, inspect::InspectRaft(files, directory, SecretsOf(key_names, keys),
                                                      /*keep_payloads=*/true));
  const auto add = [&](const inspect::StoredEntry& stored, bool is_freed) {
    if (stored.type == stores::EntryType::kCommand)
      disk.entries.push_back(Shown(stored, is_freed, key_names));
  };
  for (const inspect::StoredEntry& stored : raft.entries) {
    add(stored, false);
    if (stored.type == stores::EntryType::kConfiguration) ++disk.configurations;
  }
  for (const inspect::RaftFreePage& page : raft.free_pages) {
    for (const inspect::StoredEntry& stored : page.entries) add(stored, true);
  }
  disk.snapshots += raft.snapshots.size();
  for (const inspect::RaftDamage& damage : raft.damage)
    disk.damage.push_back({damage.file, 0, "raft", damage.why});
  return Status();
}

Result<verdict::Disk> LookOnceAtNode(env::FileSystem& files, const std::string& directory,
                                     const std::vector<std::string>& key_names,
                                     const std::map<std::string, std::string>& keys,
                                     const std::vector<std::string>& texts,
                                     const std::string& ignored) {
  auto disk = LookAtDisk(files, directory + "/store", key_names, keys, {}, ignored);
  if (!disk.ok()) return disk;
  const auto clusters = files.List(directory + "/raft");
  for (const auto& cluster :
       clusters.ok() ? clusters.value() : std::vector<env::DirectoryEntry>()) {
    ATREST_TRY(AddRaft(files, directory + "/raft/" + cluster.name, key_names, keys, disk.value()));
  }
  disk.value().sizes.clear();
  ATREST_TRY(Scan(files, directory, texts, disk.value()));
  return disk;
}

// A node that runs takes snapshots by itself, and renames and removes their folders. To pass over
// what is gone could miss a text that is in it under its new name.
template <typename Look>
Result<verdict::Disk> UntilNoFileVanishes(Look look) {
  constexpr int kLooksMax = 10;
  for (int looks = 1;; ++looks) {
    Result<verdict::Disk> disk = look();
    if (disk.status().code() != Code::kNotFound || looks == kLooksMax) return disk;
  }
}

}  // namespace

Result<verdict::Disk> SearchFiles(env::FileSystem& files, const std::string& directory,
                                  const std::vector<std::string>& texts) {
  verdict::Disk disk;
  auto whole = UntilNoFileVanishes([&]() -> Result<verdict::Disk> {
    disk = {};
    ATREST_TRY(Scan(files, directory, texts, disk));
    return disk;
  });
  // A background thread may never stop replacing its files. All the others have been searched.
  if (whole.status().code() == Code::kNotFound && !disk.sizes.empty()) return disk;
  return whole;
}

Result<verdict::Disk> LookAtNode(env::FileSystem& files, const std::string& directory,
                                 const std::vector<std::string>& key_names,
                                 const std::map<std::string, std::string>& keys,
                                 const std::vector<std::string>& texts,
                                 const std::string& ignored) {
  return UntilNoFileVanishes(
      [&] { return LookOnceAtNode(files, directory, key_names, keys, texts, ignored); });
}

Result<verdict::Disk> LookAtDisk(env::FileSystem& files, const std::string& directory,
                                 const std::vector<std::string>& key_names,
                                 const std::map<std::string, std::string>& keys,
                                 const std::vector<std::string>& texts,
                                 const std::string& ignored) {
  verdict::Disk disk;
  if (!files.Exists(directory)) {
    for (const std::string& text : texts) disk.hits.push_back({text, {}, {}});
    return disk;
  }
  inspect::InspectOptions options;
  options.keep_payloads = true;
  ATREST_ASSIGN(const auto inspection,
                inspect::Inspect(files, directory, SecretsOf(key_names, keys), options));
  const auto is_ignored = [&](const std::string& path) {
    return !ignored.empty() && path.starts_with(ignored + "/");
  };
  for (const inspect::Channel& channel : inspection.channels) {
    if (channel.name == ignored) continue;
    for (const inspect::StoredMessage& stored : channel.messages) {
      disk.messages.push_back(Shown(channel.name, stored, key_names));
    }
  }
  for (const inspect::Damage& damage : inspection.damage) {
    if (is_ignored(damage.file)) continue;
    disk.damage.push_back({damage.file, damage.offset, inspect::NameOf(damage.kind), damage.why});
  }
  for (const inspect::NonceReuse& reuse : inspection.nonce_reuse) {
    disk.nonce_reuse.push_back(Shown(reuse));
  }
  ATREST_TRY(Scan(files, directory, texts, disk));
  std::erase_if(disk.sizes, [&](const auto& file) { return is_ignored(file.first); });
  return disk;
}

}  // namespace atrest::runner
