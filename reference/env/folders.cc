#include "reference/env/folders.h"

#include <algorithm>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::env {
namespace {

constexpr uint64_t kFileMax = 1u << 30;
constexpr int kDepthMax = 16;

Status Walk(FileSystem& files, const std::string& directory, const std::string& below, int depth,
            FolderContents& found) {
  if (depth > kDepthMax)
    return Status(Code::kInvalid, directory + ": directories nested too deeply");
  ATREST_ASSIGN(const auto entries,
                files.List(below.empty() ? directory : directory + "/" + below));
  for (const DirectoryEntry& entry : entries) {
    const std::string path = below.empty() ? entry.name : below + "/" + entry.name;
    if (entry.is_directory) {
      found.directories.push_back(path);
      ATREST_TRY(Walk(files, directory, path, depth + 1, found));
    } else if (entry.is_regular) {
      found.files.push_back(path);
    } else {
      found.has_others = true;
    }
  }
  return Status();
}

}  // namespace

Result<FolderContents> ContentsOf(FileSystem& files, const std::string& directory) {
  FolderContents found;
  if (!files.Exists(directory)) return found;
  ATREST_TRY(Walk(files, directory, "", 0, found));
  std::ranges::sort(found.files);
  std::ranges::sort(found.directories);
  return found;
}

Result<std::vector<std::string>> ListFiles(FileSystem& files, const std::string& directory) {
  ATREST_ASSIGN(auto found, ContentsOf(files, directory));
  return std::move(found.files);
}

Status CopyFolder(FileSystem& from_files, const std::string& from, FileSystem& to_files,
                  const std::string& to) {
  if (!from_files.Exists(from)) return Status(Code::kNotFound, from + " does not exist");
  ATREST_ASSIGN(const auto contents, ContentsOf(from_files, from));
  ATREST_TRY(to_files.MakeDirectories(to));
  for (const std::string& path : contents.directories)
    ATREST_TRY(to_files.MakeDirectories(to + "/" + path));
  for (const std::string& path : contents.files) {
    ATREST_ASSIGN(const auto bytes, ReadWhole(from_files, from + "/" + path, kFileMax));
    ATREST_TRY(WriteWhole(to_files, to + "/" + path, bytes));
  }
  return Status();
}

}  // namespace atrest::env
