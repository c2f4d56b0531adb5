#include "harness/stores/jetstream/store_tree.h"

#include <algorithm>
#include <set>

#include "harness/stores/jetstream/stream_folders.h"

namespace atrest::stores::jetstream {
namespace {

// Returns the archive that belongs to FILE if that describes a backup, or null.
const TreeEntry* ArchiveBeside(const TreeEntry& file, const std::vector<TreeEntry>& files) {
  const size_t name = file.path.rfind('/') + 1;
  if (file.path.substr(name) != kBackupDescription || std::ranges::count(file.path, '/') > 1)
    return nullptr;
  const auto found =
      std::ranges::find(files, file.path.substr(0, name) + kBackupArchive, &TreeEntry::path);
  return found != files.end() && found->kind == TreeEntry::Kind::kStored ? &*found : nullptr;
}

}  // namespace

bool IsBackup(const std::vector<TreeEntry>& files) {
  return !IsStore(files) && std::ranges::any_of(files, [&](const TreeEntry& file) {
    return ArchiveBeside(file, files) != nullptr;
  });
}

Status StoreTree::AddBackup(const TreeEntry& description, const TreeEntry& archive) {
  ATREST_ASSIGN(Backup opened, Backup::Open(disk_, description, archive));
  const Backup& backup = backups_.emplace_back(std::move(opened));
  const std::string folder = "jetstream/$G/streams/" + backup.stream() + "/";
  for (const auto& [path, file] : backup.files()) {
    if (archived_.try_emplace(folder + path, &backup, &file).second) continue;
    return {Code::kInvalid, "there are several backups of the stream " + backup.stream() +
                                "; name the folder of one"};
  }
  return Status();
}

Result<std::vector<TreeEntry>> StoreTree::List() {
  backups_.clear();
  archived_.clear();
  recent_.clear();
  ATREST_ASSIGN(std::vector<TreeEntry> files, disk_.List());
  if (!IsBackup(files)) return files;
  std::set<std::string> replaced;
  for (const TreeEntry& file : files) {
    const TreeEntry* archive = ArchiveBeside(file, files);
    if (archive == nullptr) continue;
    ATREST_TRY(AddBackup(file, *archive));
    replaced.insert({file.path, archive->path});
  }
  std::erase_if(files, [&](const TreeEntry& file) {
    return file.kind == TreeEntry::Kind::kDirectory || replaced.contains(file.path);
  });
  files.push_back({"jetstream", TreeEntry::Kind::kDirectory});
  for (const auto& [path, source] : archived_)
    files.push_back({path, TreeEntry::Kind::kStored, source.second->size});
  std::ranges::sort(files, {}, &TreeEntry::path);
  return files;
}

Result<StoreTree::Unpacked> StoreTree::Unpack(const std::string& path) {
  constexpr size_t kRecentMax = 16;
  std::unique_lock lock(mutex_);
  for (auto at = recent_.begin(); at != recent_.end(); ++at) {
    if (at->first != path) continue;
    recent_.splice(recent_.begin(), recent_, at);
    return at->second;
  }
  lock.unlock();
  const auto& [backup, file] = archived_.at(path);
  ATREST_ASSIGN(Bytes bytes, backup->Read(*file));
  Unpacked unpacked = std::make_shared<const Bytes>(std::move(bytes));
  lock.lock();
  recent_.emplace_front(path, unpacked);
  if (recent_.size() > kRecentMax) recent_.pop_back();
  return unpacked;
}

Result<Bytes> StoreTree::Read(const TreeEntry& entry, uint64_t from) {
  if (!archived_.contains(entry.path)) return disk_.Read(entry, from);
  ATREST_ASSIGN(const Unpacked whole, Unpack(entry.path));
  const uint64_t end = std::min<uint64_t>(entry.size, whole->size());
  const ByteView part = ByteView(*whole).first(end).subspan(std::min(from, end));
  return Bytes(part.begin(), part.end());
}

}  // namespace atrest::stores::jetstream
