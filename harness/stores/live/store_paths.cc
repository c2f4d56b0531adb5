#include "harness/stores/live/store_paths.h"

#include <algorithm>

namespace atrest::stores::live {

std::string_view NameIn(std::string_view path) { return path.substr(path.rfind('/') + 1); }

std::string DirectoryOf(const std::string& path) { return path.substr(0, path.rfind('/')); }

bool IsWithin(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

bool IsStoreFile(std::string_view name) {
  constexpr std::string_view kEndings[] = {".blk",     ".key",      ".idx",     ".fss",
                                           ".dat",     ".db",       "meta.inf", "meta.sum",
                                           "raft.log", "meta.json", "state.bin"};
  return (name.starts_with("snap.") && !name.ends_with(".tmp")) ||
         std::ranges::any_of(kEndings, [&](std::string_view it) { return name.ends_with(it); });
}

bool IsAppendOnly(std::string_view name) {
  return name.ends_with(".blk") || name.starts_with("msgs.") || name == "subs.dat" ||
         name == "clients.dat" || !IsStoreFile(name);
}

std::string StreamDirectoryOf(const std::string& directory) {
  const std::string parent = DirectoryOf(directory);
  if (NameIn(parent) == "streams") return directory;
  const std::string_view name = NameIn(directory);
  if (NameIn(parent) == "obs" && NameIn(DirectoryOf(parent)) != "streams")
    return DirectoryOf(parent);
  const bool is_part =
      name == "msgs" || name == "__msgs__" || name == "__new_msgs__" || name == "snapshots";
  return is_part ? parent : directory;
}

}  // namespace atrest::stores::live
