// Folders for the temporary files of a verb that starts targets, which are removed however this
// process ends: by the destructor, or by a small process that waits for the end of this one. While
// an object lives, TMPDIR names one folder, and that process looks at the disks (disk_watch.h).
// Unless the user has set TMPDIR, there is a second folder on a tmpfs.
// Errors: where there can be none, TMPDIR stays as it is, and what is killed leaves its files.
// Threads: REQUIRES that the process has one, except for ScratchParent.
#pragma once

#include <string>
#include <vector>

namespace atrest::driver {

class ScratchFolder {
 public:
  ScratchFolder();
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

 private:
  std::vector<std::string> paths_;
};

// Where the files of one more server go. That is the tmpfs only while it and the memory have room.
std::string ScratchParent(bool may_use_tmpfs);

}  // namespace atrest::driver
