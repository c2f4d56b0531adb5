// The files of a store in memory, and changed versions of them that a target can be started on.
//
// Ownership: an Alteration points into the images that it was made from.
// Errors: those of the file system; kUnsupported for a store that is too large to be held.
// Threads: values.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

struct StoreImage {
  // The condensed contents (execute/condensed_file.h), by path below the store's directory.
  std::map<std::string, std::string> files;
  std::vector<std::string> directories = {};

  // The result is empty if there is no such file.
  std::string_view ContentsOf(const std::string& path) const;
  size_t TotalBytes() const;
};

// A file that a running target removes meanwhile is left out.
Result<StoreImage> ReadStoreImage(env::FileSystem& files, const std::string& directory);

struct FileEdit {
  std::string path;
  std::optional<std::string_view> bytes;  // Without them, the file is removed.
  // If it is set, the bytes overwrite a part of the file. Otherwise they replace all of it.
  std::optional<size_t> offset = {};

  bool operator==(const FileEdit&) const = default;
};

// A file may have several edits only if they all have an offset.
using Alteration = std::vector<FileEdit>;

// The paths of the edits, as in "check, log".
std::string EditedPaths(const Alteration& alteration);

// Makes `directory` hold `image` with the edits. Files are written in place and only if they
// differ, so they keep their owners and modes.
Status WriteStoreImage(const StoreImage& image, const Alteration& alteration,
                       env::FileSystem& files, const std::string& directory);

}  // namespace atrest::runner
