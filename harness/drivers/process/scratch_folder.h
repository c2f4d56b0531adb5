// A folder for the temporary files of a verb that starts targets, which is removed however this
// process ends: by its destructor, or by a small process that waits for the end of this one. While
// an object lives, TMPDIR names the folder, and that process looks at the disks (disk_watch.h).
// Errors: where there can be none, TMPDIR stays as it is, and what is killed leaves its files.
// Threads: REQUIRES that the process has one.
#pragma once

#include <string>

namespace atrest::cli {

class ScratchFolder {
 public:
  ScratchFolder();
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

 private:
  std::string path_;  // "" for none
};

}  // namespace atrest::cli
