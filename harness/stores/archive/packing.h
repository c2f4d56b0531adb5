// Tells from its first bytes how a file is packed.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string_view>

#include "reference/base/status.h"

namespace atrest::stores::archive {

// These functions need this many bytes, if the file has them.
inline constexpr size_t kPackingHeadBytes = 8 << 10;

enum class Packing { kNone, kTar, kGzip, kZstd, kS2 };

// A tar archive in the old v7 format has no signature, so it counts as kNone.
Packing PackingOf(std::string_view head);

// Fails with kInvalid, and says what to do, if the file is compressed with a method that atrest
// does not read, or if messages of another program precede an archive.
Status RefuseOtherPacking(std::string_view head);

}  // namespace atrest::stores::archive
