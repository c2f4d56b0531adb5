// Folders of any file system as a whole: what is in them, and copies of them. Regular files and
// directories only; what else stands there is passed over. Modes and times are not kept.
// Errors: the Status of the file system; kInvalid for directories nested too deeply.
// Threads: pure functions on the given file systems.
#pragma once

#include <string>
#include <vector>

#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::env {

// What is below a folder, as paths from there, in order. Nothing where there is no folder.
struct FolderContents {
  std::vector<std::string> files;
  std::vector<std::string> directories;
  bool has_others = false;  // It also has a link, a pipe, a socket or a device.
};
Result<FolderContents> ContentsOf(FileSystem& files, const std::string& directory);

// All files below DIRECTORY, as ContentsOf has them.
Result<std::vector<std::string>> ListFiles(FileSystem& files, const std::string& directory);

// Copies all that is in FROM, empty directories too, into TO, which need not exist. kNotFound if
// FROM does not.
Status CopyFolder(FileSystem& from_files, const std::string& from, FileSystem& to_files,
                  const std::string& to);

}  // namespace atrest::env
