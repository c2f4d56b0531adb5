#include "harness/cli/tools/store_access.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "harness/cli/command.h"
#include "harness/stores/file_tree.h"

namespace atrest::cli {
namespace {

namespace fs = std::filesystem;

// The paths of one kind in a store. In a store_dir, only those in "jetstream" belong to the store.
std::vector<fs::path> StorePaths(const std::string& directory, stores::TreeEntry::Kind kind,
                                 bool follow_links) {
  std::error_code error;
  std::vector<fs::path> paths;
  if (!fs::is_directory(directory, error)) return paths;
  const bool is_store_dir = stores::IsJetStreamStoreDir(directory);
  stores::PosixTree tree(directory, {.follow_links = follow_links});
  for (const stores::TreeEntry& entry : ValueOr(tree.List())) {
    if (entry.kind != kind || (is_store_dir && *fs::path(entry.path).begin() != "jetstream"))
      continue;
    paths.push_back(fs::path(directory) / entry.path);
  }
  return paths;
}

// Links to devices, pipes and sockets are left out, because they hold no data.
std::vector<fs::path> UnfollowedLinks(const std::string& directory, bool follow_links) {
  std::vector<fs::path> links =
      StorePaths(directory, stores::TreeEntry::Kind::kOther, follow_links);
  std::erase_if(links, [](const fs::path& path) {
    std::error_code error;
    return !fs::is_symlink(path, error) || fs::is_other(path, error);
  });
  return links;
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

void RefuseLinks(const std::string& directory) {
  for (const fs::path& link : UnfollowedLinks(directory, false)) {
    std::error_code error;
    if (fs::exists(link, error))
      throw CommandError{verdict::ExitCode::kUsage, LinkProblem(link, false)};
  }
}

void RefuseUnreadableFiles(const std::string& directory) {
  for (const fs::path& file : StorePaths(directory, stores::TreeEntry::Kind::kStored, true)) {
    if (::eaccess(file.c_str(), R_OK) == 0 || errno != EACCES) continue;
    throw CommandError{verdict::ExitCode::kUsage,
                       "you have no permission to read " + file.string() +
                           "; run atrest as the user who owns the store"};
  }
}

std::vector<std::string> SkippedLinks(const std::string& directory, bool is_jetstream) {
  std::vector<std::string> problems;
  for (const fs::path& link : UnfollowedLinks(directory, is_jetstream))
    problems.push_back(LinkProblem(link, is_jetstream));
  return problems;
}

std::vector<std::string> LinkedDirectories(const std::string& directory) {
  std::vector<std::string> targets;
  for (const fs::path& link : UnfollowedLinks(directory, false)) {
    std::error_code error;
    if (fs::is_directory(link, error)) targets.push_back(link.string());
  }
  return targets;
}

}  // namespace atrest::cli
