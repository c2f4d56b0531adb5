// A stamp for a TreeEntry that follows the contents of a file instead of its times.
//
// A write through a memory mapping changes the times only if it causes a page fault, and on a tmpfs
// often not even then. Whoever must see every write of a running program needs this stamp.
// Errors: none. Threads: a pure function on the file system.
#pragma once

#include <cstdint>
#include <string>

namespace atrest::disktruth {

// Reads the whole file, except for its holes. The result is 0 if it cannot be read.
uint64_t ContentStamp(const std::string& path);

}  // namespace atrest::disktruth
