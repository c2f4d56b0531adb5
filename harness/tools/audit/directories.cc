#include "harness/tools/audit/directories.h"

#include <algorithm>
#include <filesystem>
#include <list>
#include <map>
#include <memory>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/caching_tree.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/audit/jetstream/audit.h"
#include "harness/tools/audit/jetstream/cluster.h"
#include "harness/tools/audit/stan/audit.h"
#include "harness/tools/audit/stray_files.h"
#include "reference/base/assign.h"

namespace atrest::audit {
namespace {

constexpr Cause kDamagedArchive{
    "damaged-archive", ByteClass::kUnknown, Remedy::kReread,
    "The archive is damaged, or has links that cannot be followed, so parts of it were not read."};
constexpr Cause kReplacedEntries{
    "replaced-archive-entries", ByteClass::kUnknown, Remedy::kRescue,
    "The archive has earlier versions of some of its files, which were not read. Unpacking it "
    "replaces them, but they are still in the archive."};

Status AuditTree(const Directory& directory, const Settings& settings,
                 jetstream::NonceUses& nonces) {
  using EntryKind = stores::TreeEntry::Kind;
  const Part other{directory.path};
  ATREST_ASSIGN(Files files, directory.tree.List());
  if (settings.only)
    std::erase_if(files, [&](const auto& it) { return !settings.only(directory.PathOf(it.path)); });
  if (settings.coverage != nullptr) {
    TakeExcluded(directory, files, *settings.coverage);
    if (!settings.only)
      jetstream::NoteClusterNodes(directory, files, settings.keys, *settings.coverage);
  }
  for (const stores::TreeEntry& entry : files) {
    if (entry.kind == EntryKind::kUnlisted && stores::IsLostAndFound(entry.path)) {
      settings.ledger.NoteLimit(directory.PathOf(entry.path) +
                                " is not covered, because you have no permission to list it.");
    } else if (entry.kind == EntryKind::kOther || entry.kind == EntryKind::kUnlisted) {
      settings.ledger.EnterUnread(other, directory.PathOf(entry.path), 0);
    }
  }
  std::erase_if(files, [](const stores::TreeEntry& it) { return it.kind != EntryKind::kStored; });
  files = jetstream::AuditBackups(directory, std::move(files), settings);
  files = stan::AuditFiles(directory, std::move(files), settings);
  files = jetstream::AuditFiles(directory, std::move(files), settings, nonces);
  for (const stores::TreeEntry& entry : files) AuditStrayFile(directory, entry, other, settings);
  return Status();
}

void EnterArchiveProblems(const std::string& path, Ledger& ledger) {
  const std::string archive = stores::archive::ArchiveOrPath(path);
  std::error_code error;
  if (!std::filesystem::is_regular_file(archive, error)) return;
  ledger.NoteLimit("The headers and padding of an archive were not audited.");
  if (!stores::archive::ArchiveProblems(path).empty())
    ledger.EnterUnread({path}, archive, 0, kDamagedArchive);
  if (const uint64_t bytes = stores::archive::ReplacedBytes(path); bytes > 0)
    ledger.EnterUnread({path}, archive, bytes, kReplacedEntries);
}

// Returns the paths that lie within no other, by their real places.
std::map<std::string, std::string> Outermost(const std::vector<std::string>& paths) {
  std::map<std::string, std::string> all;
  for (std::string path : paths) {
    while (path.size() > 1 && path.ends_with('/')) path.pop_back();
    std::error_code error;
    const std::string place = std::filesystem::weakly_canonical(path, error);
    all.emplace(error ? path : place, path);
  }
  std::map<std::string, std::string> outermost;
  for (const auto& it : all) {
    const auto contains = [&](const auto& outer) {
      return it.first.starts_with(outer.first + "/");
    };
    if (std::ranges::none_of(outermost, contains)) outermost.insert(it);
  }
  return outermost;
}

}  // namespace

Status AuditDirectory(const Directory& directory, const Settings& settings) {
  jetstream::NonceUses nonces;
  ATREST_TRY(AuditTree(directory, settings, nonces));
  nonces.Report(settings.ledger);
  return Status();
}

Status AuditDirectories(const std::vector<std::string>& paths, const Settings& settings) {
  std::list<stores::CachingTree> trees;
  std::list<Directory> directories;
  jetstream::NonceUses nonces;
  for (const auto& [place, path] : Outermost(paths)) {
    // A tree lists a missing directory as an empty one.
    ATREST_TRY(stores::archive::SourceFileSystem().List(path).status());
    trees.emplace_back(stores::archive::OpenTree(path, {.follow_links = true}));
    directories.push_back({trees.back(), path, place, paths});
    ATREST_TRY(AuditTree(directories.back(), settings, nonces));
    EnterArchiveProblems(path, settings.ledger);
  }
  nonces.Report(settings.ledger);
  return Status();
}

}  // namespace atrest::audit
