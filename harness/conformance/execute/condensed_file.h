// Reads and writes files at a cost that follows their data instead of their apparent size.
//
// In the condensed form of a file, a short marker replaces the middle of each long run of zeros.
// The marker holds the offset at which the file continues, so condensed bytes can be searched,
// compared, cut and copied like any others. Only files on disk are condensed and expanded. A file
// system in memory keeps what it is given.
// Errors: those of the file system. Threads: pure functions on the given file systems.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::judge {

// The error is kCorrupt if the result would have more than `limit` bytes.
Result<std::string> ReadCondensed(env::FileSystem& files, const std::string& path, uint64_t limit);
// The markers become holes.
Status WriteExpanded(env::FileSystem& files, const std::string& path, std::string_view bytes);
// Like env::CopyFolder, but holes stay holes, and a file that vanishes meanwhile is left out.
Status CopyStore(env::FileSystem& from_files, const std::string& from, env::FileSystem& to_files,
                 const std::string& to);

// Converts a position in condensed bytes to the offset in their file.
uint64_t FileOffsetOf(std::string_view bytes, size_t position);
// The reverse. The result is npos for an offset that a marker stands for.
size_t CondensedPositionOf(std::string_view bytes, uint64_t offset);
bool IsInHoleMarker(std::string_view bytes, size_t position);
// The size of condensed bytes without the preallocated space at their end.
size_t SizeWithoutPadding(std::string_view bytes);

}  // namespace atrest::judge
