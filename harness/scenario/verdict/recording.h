// The file system calls that a target made during one step, in the order in which they took effect.
// Drivers record them (drivers/process/call_log.h), and oracles read them.
// Only calls that change or sync a regular file or a directory are recorded, in any directory.
// A path in the target's directory is relative to it, and "." is the directory itself. Any other
// path begins with "/", with "<scratch>" for the harness's temporary directory, or with "<tmp>" for
// the system's.
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::verdict {

struct FileCall {
  enum class Kind {
    kCreate,         // An open or mknod created an empty file.
    kWrite,          // Any variant of write, or a copy by the kernel: `data` at `offset`.
    kTruncate,       // The size became `offset`. An open with O_TRUNC is recorded like this too.
    kRename,         // `path` became `to`, and replaced the file `other` if that is not 0.
    kExchange,       // `path` (the file `file`) and `to` (the file `other`) changed places.
    kLink,           // `to` became another name of the file.
    kSymlink,        // `path` became a symbolic link whose contents are `data`.
    kRemove,         // The name of a file or of an empty directory was removed.
    kMakeDirectory,  // A directory was created.
    kSync,           // A file or directory was synced, or everything if `path` is empty.
    // Only a recording for crash tests has the next two. They stand where the call began.
    kClose,  // A file that was open for writing was closed.
    kSend,   // Something was sent on a socket or a pipe, such as an answer to a client.
  };

  Kind kind = Kind::kWrite;
  // Identifies the file or directory across renames and restarts. Unlike an inode number, it is not
  // used again for a later file. It is 0 if the call names nothing that exists.
  uint64_t file = 0;
  std::string path = {};  // The name at the time of the call, or the last name of an unlinked file.
  std::string to = {};
  uint64_t other = 0;
  uint64_t offset = 0;
  std::string data = {};      // Only the bytes that were really written.
  int error = 0;              // The errno of a call that failed and changed nothing.
  bool is_unlinked = false;   // The file has no name (any more), as with O_TMPFILE.
  bool is_temporary = false;  // It was created like mkstemp and mkdtemp do, so its name is random.
  bool is_synced = false;     // The write was synchronous (O_SYNC, O_DSYNC).
  bool is_cut_off =
      false;  // The process died in the call, which may have had any part of its effect.

  bool operator==(const FileCall&) const = default;
};

struct Recording {
  std::vector<FileCall> calls = {};
  // What could not be recorded and why, as sentences for the report. Each is listed once.
  std::vector<std::string> gaps = {};
};

inline bool IsInStore(std::string_view path) {
  return !path.empty() && !path.starts_with('/') && !path.starts_with("<scratch>") &&
         !path.starts_with("<tmp>");
}

}  // namespace atrest::verdict
