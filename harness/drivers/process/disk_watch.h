// Watches the disks on which targets keep their files, so that no server is blamed for a full one.
// Only the system is asked, and never a server: a disk is full if it has almost no blocks or inodes
// left, or if a write has really failed with ENOSPC or EDQUOT. Injected failures do not count.
// Ownership: the state is shared with all later forks of the process, and lasts until it ends.
// Errors: the first shortage is kept, and is a set-up error (setup_error.h) from then on.
// Threads: StartDiskWatch requires that the process has one; the other functions from anywhere.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "reference/base/status.h"

namespace atrest::driver {

// Until this is called, nothing is watched or kept.
void StartDiskWatch();

// Checks that the disk of `directory`, which need not exist yet, has room for a run, and watches it
// from now on. Returns DiskShortage().
Status WatchDisk(const std::string& directory);

// Looks at the free space now. Returns kIo with a message that names the disk if one has ever been
// full, and otherwise ok.
Status DiskShortage();

// Also tries a write to each disk, since the free space does not show a quota. Call it before files
// are removed, which would destroy the evidence.
Status ProbeDisks();

// Returns `wanted`, or fewer jobs if a watched disk is too small for so many, but at least one.
uint64_t JobsWithRoom(uint64_t wanted);

// Takes the errno of an operation on `path`. It matters only if a watched disk is full.
void NoteFileError(const std::string& path, int error);

// For a limit that follows from the free space. `problem` continues "the disk of DIRECTORY ".
void NoteDiskShortage(const std::string& directory, const std::string& problem);

// What the user may still write to the disk of `path`, if its file system says so.
std::optional<uint64_t> FreeBytesAt(const std::string& path);

// An example is "1.5 MiB".
std::string SizeOfSpace(uint64_t bytes);

}  // namespace atrest::driver
