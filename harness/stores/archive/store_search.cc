#include "harness/stores/archive/store_search.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>

namespace atrest::stores::archive {
namespace {

using ArchivePath = std::filesystem::path;
using ArchivePaths = std::set<ArchivePath>;

// Returns the store_dir of FILE, or as much of it as the archive has.
std::optional<ArchivePath> JetStreamStoreOf(const ArchivePath& file) {
  const bool is_block = file.extension() == ".blk" && file.parent_path().filename() == "msgs";
  if (!is_block && file.filename() != "meta.inf") return std::nullopt;
  ArchivePath stream = is_block ? file.parent_path().parent_path() : file.parent_path();
  if (stream.parent_path().filename() == "obs") return std::nullopt;
  for (ArchivePath above = stream.parent_path(); !above.empty(); above = above.parent_path()) {
    if (above.filename() != "streams" && above.filename() != "_js_") continue;
    const ArchivePath accounts = above.parent_path().parent_path();
    return accounts.filename() == "jetstream" ? accounts.parent_path() : accounts;
  }
  return is_block ? std::optional(stream) : std::nullopt;
}

bool IsBelowOrAt(const ArchivePath& path, const ArchivePath& directory) {
  return std::mismatch(directory.begin(), directory.end(), path.begin(), path.end()).first ==
         directory.end();
}

void AddCommonDirectory(const ArchivePaths& paths, ArchivePaths& to) {
  if (paths.empty()) return;
  ArchivePath common = *paths.begin();
  while (!IsBelowOrAt(*paths.rbegin(), common)) common = common.parent_path();
  to.insert(common);
}

}  // namespace

std::vector<std::string> FindStores(const Volume& volume, Wanted wanted) {
  ArchivePaths stores;
  ArchivePaths jetstream;
  ArchivePaths backups;
  ArchivePaths raft;
  for (const auto& [text, entry] : volume.entries()) {
    if (entry.kind != TarEntry::Kind::kFile) continue;
    const ArchivePath path = text;
    const std::string name = path.filename().string();
    const ArchivePath directory = path.parent_path();
    if (name == "server.dat" || name == "clients.dat") stores.insert(directory);
    if (name.starts_with("msgs.") && name.ends_with(".dat")) stores.insert(directory.parent_path());
    if (name == "raft.log") raft.insert(directory);
    if (IsBackupArchiveName(name)) backups.insert(directory);
    if (const auto store = JetStreamStoreOf(path)) jetstream.insert(*store);
  }
  if (wanted == Wanted::kNodes && !raft.empty() && jetstream.empty() && backups.empty()) {
    raft.merge(stores);
    stores.clear();
    AddCommonDirectory(raft, stores);
  } else if (stores.empty() && backups.empty()) {
    AddCommonDirectory(jetstream, stores);
  } else {
    stores.merge(jetstream);
    AddCommonDirectory(backups, stores);
  }
  const ArchivePaths& found = wanted == Wanted::kRaftDirectory || stores.empty() ? raft : stores;
  return {found.begin(), found.end()};
}

std::string FindDump(const Volume& volume) {
  constexpr std::string_view kEndings[] = {".sql", ".sql.gz", ".sql.zst", ".dump"};
  constexpr std::string_view kSigns[] = {"PGDMP", "-- PostgreSQL database", "-- MySQL dump",
                                         "-- MariaDB dump", "/*M!"};
  for (const auto& [path, entry] : volume.entries()) {
    if (entry.kind != TarEntry::Kind::kFile) continue;
    if (path.ends_with("/toc.dat")) return ArchivePath(path).parent_path().string();
    for (const std::string_view ending : kEndings) {
      if (path.ends_with(ending)) return path;
    }
    for (const std::string_view sign : kSigns) {
      if (AsText(entry.head).contains(sign)) return path;
    }
  }
  return "";
}

}  // namespace atrest::stores::archive
