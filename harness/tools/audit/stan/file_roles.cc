#include "harness/tools/audit/stan/file_roles.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/stan/frames.h"

namespace atrest::audit::stan {
namespace {

std::string LastComponent(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string FolderAbove(const std::string& path) {
  const size_t slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

std::optional<Role> RoleByName(const std::string& path) {
  const std::string name = LastComponent(path);
  if (const auto slice = stores::SliceFileOf(name))
    return slice->is_index ? Role::kIndex : Role::kMessages;
  if (name == stores::kServerFile) return Role::kServer;
  if (name == stores::kClientsFile) return Role::kClients;
  if (name == stores::kSubscriptionsFile) return Role::kSubscriptions;
  if (name == stores::kRaftLogName) return Role::kRaftLog;
  if (LastComponent(FolderAbove(FolderAbove(path))) != "snapshots") return std::nullopt;
  if (name == "meta.json") return Role::kSnapshotMeta;
  return name == "state.bin" ? std::optional(Role::kSnapshotState) : std::nullopt;
}

// Compaction writes clients.dat123 and subs123, and an archived slice ends in .bak.
std::optional<Role> RoleOfLeftover(stores::Tree& tree, stores::TreeEntry entry) {
  constexpr std::string_view kBoltMagic = "\xED\xDA\x0C\xED";
  constexpr size_t kBoltMagicOffset = 16;
  entry.size = std::min<uint64_t>(entry.size, kBoltMagicOffset + kBoltMagic.size());
  const Result<Bytes> head = tree.Read(entry, 0);
  if (!head.ok()) return std::nullopt;
  if (AsText(head.value()).ends_with(kBoltMagic)) return Role::kRaftLog;
  stores::MemorySource file(head.value());
  if (!stores::WrongVersion(file).empty()) return std::nullopt;
  const std::string name = LastComponent(entry.path);
  if (name.starts_with("server")) return Role::kServer;
  if (name.starts_with("clients")) return Role::kClients;
  if (name.starts_with("subs")) return Role::kSubscriptions;
  return !name.contains(stores::kIndexSuffix) ? Role::kMessages : Role::kIndex;
}

// The directories of the stores and Raft logs in a tree.
class StoreRoots {
 public:
  StoreRoots(const Directory& directory, const Files& files) : directory_(directory) {
    for (const stores::TreeEntry& entry : files) {
      const std::optional<Role> role = RoleByName(entry.path);
      if (role == Role::kServer || role == Role::kClients || role == Role::kRaftLog)
        roots_.insert(FolderAbove(entry.path));
      if (role == Role::kRaftLog) logs_.insert(FolderAbove(entry.path));
    }
  }

  bool empty() const { return roots_.empty(); }

  // Sets the part and the channel, and notes if the file is not where a server would read it.
  void Locate(ServerFile& file) const {
    const std::string folder = FolderAbove(file.entry.path);
    std::string root = folder;
    if (file.role == Role::kSnapshotMeta || file.role == Role::kSnapshotState) {
      root = FolderAbove(FolderAbove(folder));
      file.is_leftover |= folder.ends_with(".tmp");
      file.part = {"", Part::Kind::kRaftLog, NameOfFolder(root)};
    } else if (file.role == Role::kRaftLog) {
      file.part = {"", Part::Kind::kRaftLog, NameOfFolder(root)};
    } else if (file.role != Role::kServer && file.role != Role::kClients) {
      root = FolderAbove(folder);
      file.channel = NameOfFolder(folder);
      file.part = {"", Part::Kind::kStream, file.channel};
      file.is_leftover |= folder.empty() && roots_.contains(folder);
    }
    const std::string store = roots_.contains(root) ? root : Nearest(folder).value_or(root);
    file.is_leftover |= store != root;
    if (file.is_leftover) file.part = {};
    // The directory of a Raft log is named after the cluster, and lies in -cluster_log_path.
    file.part.store = directory_.PathOf(logs_.contains(store) ? FolderAbove(store) : store);
  }

 private:
  std::string NameOfFolder(const std::string& folder) const {
    return LastComponent(folder.empty() ? directory_.place : folder);
  }

  std::optional<std::string> Nearest(std::string folder) const {
    while (!roots_.contains(folder)) {
      if (folder.empty()) return std::nullopt;
      folder = FolderAbove(folder);
    }
    return folder;
  }

  const Directory& directory_;
  std::set<std::string> roots_;
  std::set<std::string> logs_;  // The roots that have a Raft log.
};

}  // namespace

std::vector<ServerFile> TakeServerFiles(const Directory& directory, Files& files) {
  const StoreRoots roots(directory, files);
  std::vector<ServerFile> taken;
  Files others;
  for (stores::TreeEntry& entry : files) {
    const bool is_file = entry.kind == stores::TreeEntry::Kind::kStored;
    std::optional<Role> role = is_file ? RoleByName(entry.path) : std::nullopt;
    const bool is_leftover = !role;
    if (is_file && is_leftover && (!roots.empty() || entry.path.ends_with(".bak")))
      role = RoleOfLeftover(directory.tree, entry);
    if (role) {
      taken.push_back({.entry = std::move(entry), .role = *role, .is_leftover = is_leftover});
      roots.Locate(taken.back());
    } else {
      others.push_back(std::move(entry));
    }
  }
  files = std::move(others);
  return taken;
}

}  // namespace atrest::audit::stan
