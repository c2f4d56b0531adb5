#include "harness/tools/source/store_access.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "harness/stores/volume_files.h"
#include "reference/base/assign.h"

namespace atrest::source {
namespace {

namespace fs = std::filesystem;
using stores::TreeEntry;

// In a store_dir, only the entries in "jetstream" belong to the store.
Result<std::vector<TreeEntry>> StoreEntries(const std::string& directory, bool follow_links) {
  std::error_code error;
  if (!fs::is_directory(directory, error)) return std::vector<TreeEntry>();
  ATREST_ASSIGN(std::vector<TreeEntry> entries,
                stores::PosixTree(directory, {.follow_links = follow_links}).List());
  if (stores::IsJetStreamStoreDir(directory)) {
    std::erase_if(entries, [](const TreeEntry& entry) {
      return entry.path != "jetstream" && !entry.path.starts_with("jetstream/");
    });
  }
  return entries;
}

std::string LinkProblem(const fs::path& link) {
  std::error_code error;
  if (!fs::exists(link, error)) {
    return link.string() + " is a symbolic link whose target cannot be reached; mount the volume " +
           "that it leads to or, to go on without its data, move the link out of the store";
  }
  return link.string() + " is a symbolic link, and links are not followed; copy the store with " +
         "`cp -rL` and use the copy";
}

}  // namespace

Result<StoreAccess> StoreAccess::Of(const std::string& directory) {
  StoreAccess access;
  access.directory_ = directory;
  ATREST_ASSIGN(access.entries_, StoreEntries(directory, false));
  return access;
}

std::string StoreAccess::PathOf(const TreeEntry& entry) const {
  return directory_ + (directory_.ends_with('/') ? "" : "/") + entry.path;
}

// Links to devices, pipes, sockets and logs are left out, because the store has no data there.
std::vector<std::string> StoreAccess::Links() const {
  std::vector<std::string> links;
  for (const TreeEntry& entry : entries_) {
    if (entry.kind != TreeEntry::Kind::kOther) continue;
    std::error_code error;
    const std::string path = PathOf(entry);
    if (stores::IsNamedLikeProcessFile(path) && fs::is_regular_file(path, error)) continue;
    if (fs::is_symlink(path, error) && !fs::is_other(path, error)) links.push_back(path);
  }
  return links;
}

Status StoreAccess::CheckHasNoLinks() const {
  for (const std::string& link : Links()) {
    std::error_code error;
    if (fs::exists(link, error)) return {Code::kInvalid, LinkProblem(link)};
  }
  return Status();
}

Status StoreAccess::CheckIsReadable() const {
  const bool has_links = std::ranges::contains(entries_, TreeEntry::Kind::kOther, &TreeEntry::kind);
  std::vector<TreeEntry> followed;
  if (has_links) {
    ATREST_ASSIGN(followed, StoreEntries(directory_, true));
  }
  for (const TreeEntry& entry : has_links ? followed : entries_) {
    if (entry.kind != TreeEntry::Kind::kStored || stores::IsNamedLikeProcessFile(entry.path))
      continue;
    const std::string file = PathOf(entry);
    if (::faccessat(AT_FDCWD, file.c_str(), R_OK, AT_EACCESS) == 0 || errno != EACCES) continue;
    return {Code::kInvalid, "you have no permission to read " + file +
                                "; run atrest as the user who owns the store"};
  }
  return Status();
}

std::vector<std::string> StoreAccess::SkippedLinks() const {
  std::vector<std::string> problems;
  for (const std::string& link : Links()) problems.push_back(LinkProblem(link));
  return problems;
}

std::vector<std::string> StoreAccess::LinkedDirectories() const {
  std::vector<std::string> targets;
  for (const std::string& link : Links()) {
    std::error_code error;
    if (fs::is_directory(link, error)) targets.push_back(link);
  }
  return targets;
}

}  // namespace atrest::source
