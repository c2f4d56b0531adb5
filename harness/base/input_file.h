// Reads a file that the user named on the command line. It may be a pipe, such as /dev/stdin or
// the shell's <(...), which is the usual way to keep a key off the disk.
// Ownership: a pipe can be read only once, so its contents are kept until the process ends.
// Errors: a Status that names the path, also for a file larger than the limit.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::input {

Result<Bytes> ReadFile(const std::string& path, uint64_t limit);
Result<Bytes> ReadFile(env::FileSystem& files, const std::string& path, uint64_t limit);

// Returns a path under which this process and its children can read the file any number of times:
// PATH itself, or that of a copy in memory if PATH is a pipe.
Result<std::string> RereadablePath(const std::string& path, uint64_t limit);

}  // namespace atrest::input
