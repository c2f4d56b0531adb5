// The view of the file system that format detection has. It lists at most a few hundred
// directories, so detection ends quickly even if a user names the root of a huge tree.
// Errors: a directory that cannot be listed appears empty. Threads: none shared.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/env/env.h"

namespace atrest::stores {

using DirectoryEntries = std::vector<env::DirectoryEntry>;

class Probe {
 public:
  explicit Probe(env::FileSystem& files) : files_(files) {}

  // Returns no entries once the limit is reached. Repeating the last call does not count.
  DirectoryEntries List(const std::string& directory) {
    if (listings_ > 0 && directory == last_directory_) return last_entries_;
    if (listings_ == kListingsMax) return {};
    ++listings_;
    auto entries = files_.List(directory);
    last_directory_ = directory;
    last_entries_ = entries.ok() ? std::move(entries).value() : DirectoryEntries();
    return last_entries_;
  }

  // For formats that are recognised by the contents of a file.
  env::FileSystem& files() { return files_; }

 private:
  static constexpr size_t kListingsMax = 500;

  env::FileSystem& files_;
  size_t listings_ = 0;
  std::string last_directory_;
  DirectoryEntries last_entries_;
};

inline std::string JoinPath(const std::string& directory, const std::string& name) {
  return directory.ends_with('/') ? directory + name : directory + "/" + name;
}

// Whether ENTRIES include a file whose name satisfies MATCHES.
template <typename Predicate>
bool HasFileMatching(const DirectoryEntries& entries, const Predicate& matches) {
  return std::ranges::any_of(entries, [&](const env::DirectoryEntry& entry) {
    return !entry.is_directory && matches(entry.name);
  });
}

inline bool HasFileNamed(const DirectoryEntries& entries, std::string_view name) {
  return HasFileMatching(entries, [&](const std::string& file) { return file == name; });
}

}  // namespace atrest::stores
