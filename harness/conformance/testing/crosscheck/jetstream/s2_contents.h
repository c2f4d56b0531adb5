// A lenient S2 decoder for the search for payloads. It is separate from the decoder of the store
// readers, so that a fault there cannot hide a payload from both `audit` and its oracle.
// Errors: none. It ignores checksums, and decodes a damaged chunk as far as it can.
// Threads: a pure function.
#pragma once

#include <string>
#include <string_view>

namespace atrest::crosscheck {

// Returns the contents of the chunks that follow the first S2 stream identifier in `file`.
std::string S2ContentsOf(std::string_view file);

}  // namespace atrest::crosscheck
