#include "harness/cli/tools/store_access.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "harness/cli/command.h"

namespace atrest::cli {
namespace {

namespace fs = std::filesystem;
using stores::TreeEntry;

// In a store_dir, only the entries in "jetstream" belong to the store.
std::vector<TreeEntry> StoreEntries(const std::string& directory, bool follow_links) {
  std::error_code error;
  if (!fs::is_directory(directory, error)) return {};
  std::vector<TreeEntry> entries =
      ValueOr(stores::PosixTree(directory, {.follow_links = follow_links}).List());
  if (stores::IsJetStreamStoreDir(directory)) {
    std::erase_if(entries, [](const TreeEntry& entry) {
      return entry.path != "jetstream" && !entry.path.starts_with("jetstream/");
    });
  }
  return entries;
}

std::string LinkProblem(const fs::path& link, bool follow_links) {
  std::error_code error;
  if (!fs::exists(link, error)) {
    return link.string() + " is a symbolic link whose target cannot be reached; mount the volume " +
           "that it leads to, or remove the link";
  }
  if (follow_links) return link.string() + " is a symbolic link that forms a loop; remove it";
  return link.string() + " is a symbolic link, and links are not followed; copy the store with " +
         "`cp -rL` and use the copy";
}

}  // namespace

StoreAccess::StoreAccess(std::string directory)
    : directory_(std::move(directory)), entries_(StoreEntries(directory_, false)) {}

std::vector<std::string> StoreAccess::Paths(TreeEntry::Kind kind, bool follow_links) const {
  const bool must_list =
      follow_links && std::ranges::count(entries_, TreeEntry::Kind::kOther, &TreeEntry::kind) > 0;
  const auto followed = must_list ? StoreEntries(directory_, true) : std::vector<TreeEntry>();
  const std::string prefix = directory_.ends_with('/') ? directory_ : directory_ + "/";
  std::vector<std::string> paths;
  for (const TreeEntry& entry : must_list ? followed : entries_) {
    if (entry.kind == kind) paths.push_back(prefix + entry.path);
  }
  return paths;
}

// Links to devices, pipes and sockets are left out, because they hold no data.
std::vector<std::string> StoreAccess::UnfollowedLinks(bool follow_links) const {
  std::vector<std::string> links = Paths(TreeEntry::Kind::kOther, follow_links);
  std::erase_if(links, [](const std::string& path) {
    std::error_code error;
    return !fs::is_symlink(path, error) || fs::is_other(path, error);
  });
  return links;
}

void StoreAccess::RefuseLinks() const {
  for (const std::string& link : UnfollowedLinks(false)) {
    std::error_code error;
    if (fs::exists(link, error))
      throw CommandError{verdict::ExitCode::kUsage, LinkProblem(link, false)};
  }
}

void StoreAccess::RefuseUnreadableFiles() const {
  for (const std::string& file : Paths(TreeEntry::Kind::kStored, true)) {
    if (::faccessat(AT_FDCWD, file.c_str(), R_OK, AT_EACCESS) == 0 || errno != EACCES) continue;
    throw CommandError{
        verdict::ExitCode::kUsage,
        "you have no permission to read " + file + "; run atrest as the user who owns the store"};
  }
}

std::vector<std::string> StoreAccess::SkippedLinks(bool is_jetstream) const {
  std::vector<std::string> problems;
  for (const std::string& link : UnfollowedLinks(is_jetstream))
    problems.push_back(LinkProblem(link, is_jetstream));
  return problems;
}

std::vector<std::string> StoreAccess::LinkedDirectories() const {
  std::vector<std::string> targets;
  for (const std::string& link : UnfollowedLinks(false)) {
    std::error_code error;
    if (fs::is_directory(link, error)) targets.push_back(link);
  }
  return targets;
}

}  // namespace atrest::cli
