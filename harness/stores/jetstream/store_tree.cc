#include "harness/stores/jetstream/store_tree.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/caching_tree.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/stream_folders.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

struct BackupFiles {
  const TreeEntry* description = nullptr;
  const TreeEntry* archive = nullptr;
  bool has_two_archives = false;
};

// By their folders.
std::map<std::filesystem::path, BackupFiles> FindBackups(const std::vector<TreeEntry>& files) {
  std::map<std::filesystem::path, BackupFiles> backups;
  for (const TreeEntry& file : files) {
    const std::string name = file.path.substr(file.path.rfind('/') + 1);
    const bool is_archive = archive::IsBackupArchiveName(name);
    if (file.kind != TreeEntry::Kind::kStored ||
        (!is_archive && name != archive::kBackupDescription))
      continue;
    BackupFiles& backup = backups[std::filesystem::path(file.path).parent_path()];
    if (is_archive && backup.archive != nullptr) backup.has_two_archives = true;
    (is_archive ? backup.archive : backup.description) = &file;
  }
  return backups;
}

std::filesystem::path FullPathOf(const std::filesystem::path& folder) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::absolute(folder, error).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

// The keys of a stream are derived from its name. An archive does not record the name of its top
// directory, so if that is the folder of an encrypted stream, the archive's own name has to fit.
Status RequireStreamName(const std::string& directory, Tree& tree,
                         const std::vector<TreeEntry>& files) {
  constexpr uint64_t kMetafileBytesMax = 16 << 20;
  std::error_code error;
  if (!std::filesystem::is_regular_file(directory, error)) return {};
  StreamFolder top;
  for (const TreeEntry& file : files) {
    if (file.path.starts_with("meta.") && file.size <= kMetafileBytesMax)
      top.files[file.path] = file;
  }
  if (top.Find("meta.key") == nullptr) return {};
  if (top.Find("meta.inf") != nullptr && top.Find("meta.sum") != nullptr) {
    ATREST_ASSIGN(const Bytes metafile, tree.Read(*top.Find("meta.inf"), 0));
    ATREST_ASSIGN(const Bytes sum, tree.Read(*top.Find("meta.sum"), 0));
    const std::string name = std::filesystem::canonical(directory, error).filename().string();
    if (IsSumOf(metafile, sum, OriginalName(tree, top, "", "", name))) return {};
  }
  return {Code::kInvalid,
          directory +
              " holds the inside of an encrypted stream's folder, without the names of the stream "
              "and its account, which are needed to decrypt it. Unpack it into "
              "DIRECTORY/jetstream/ACCOUNT/streams/STREAM, where the default account is $G, and "
              "name DIRECTORY"};
}

}  // namespace

bool IsBackup(const std::vector<TreeEntry>& files) {
  const auto has_archive = [](const auto& backup) { return backup.second.archive != nullptr; };
  return std::ranges::any_of(FindBackups(files), has_archive) && !IsStore(files);
}

StoreTree::StoreTree(std::string directory, PosixTree::Options options)
    : directory_(std::move(directory)),
      source_(std::make_unique<CachingTree>(archive::OpenTree(directory_, std::move(options)))) {}

Status StoreTree::AddBackup(Backup opened, const std::string& account,
                            const std::string& parent_name) {
  const Backup& backup = backups_.emplace_back(std::move(opened));
  BackupNote& note = notes_.backups.emplace_back(backup.note());
  note.parent_name = parent_name;
  note.has_account = !account.empty();
  note.folder =
      "jetstream/" + (account.empty() ? "$G" : account) + "/streams/" + backup.stream() + "/";
  const auto next = archived_.lower_bound(note.folder);
  if (next != archived_.end() && next->first.starts_with(note.folder)) {
    return {Code::kInvalid, "there are several backups of the stream " + backup.stream() +
                                "; name the folder of one"};
  }
  for (const auto& [path, file] : backup.files()) archived_[note.folder + path] = {&backup, &file};
  return {};
}

Result<std::vector<TreeEntry>> StoreTree::List() {
  archived_.clear();
  backups_.clear();
  notes_ = {{}, archive::ArchiveProblems(directory_)};
  ATREST_ASSIGN(std::vector<TreeEntry> files, source_->List());
  ATREST_TRY(RequireStreamName(directory_, *source_, files));
  if (!IsBackup(files)) return files;
  const auto found = FindBackups(files);
  std::set<std::filesystem::path> parents;
  for (const auto& [folder, backup] : found) parents.insert(folder.parent_path());
  std::set<std::string> replaced;
  for (const auto& [folder, backup] : found) {
    const std::filesystem::path full = FullPathOf(directory_ / folder);
    if (backup.has_two_archives) {
      return Status(Code::kInvalid, full.string() +
                                        " has both stream.arc.s2 and stream.tar.s2; move the one "
                                        "that does not belong to its backup.json elsewhere");
    }
    // `nats account backup` names each folder after its stream, whose name cannot have a dot.
    const std::string name = full.filename().string();
    ATREST_ASSIGN(Backup opened, Backup::Open(*source_, backup.description, backup.archive,
                                              name.substr(0, name.find_first_of(". "))));
    ATREST_TRY(AddBackup(std::move(opened),
                         parents.size() > 1 ? folder.parent_path().filename().string() : "",
                         full.parent_path().filename().string()));
    for (const TreeEntry* file : {backup.description, backup.archive}) {
      if (file != nullptr) replaced.insert(file->path);
    }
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

Result<Bytes> StoreTree::Read(const TreeEntry& entry, uint64_t from) {
  const auto found = archived_.find(entry.path);
  if (found == archived_.end()) return source_->Read(entry, from);
  const auto& [backup, file] = found->second;
  return backup->Read(*file, from, entry.size - std::min(entry.size, from));
}

}  // namespace atrest::stores::jetstream
