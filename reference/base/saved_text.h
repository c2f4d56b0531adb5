// Text files as people save them, read like clean ones: UTF-8 with or without a byte order mark,
// UTF-16 of either order with such a mark, and lines that end by LF, CRLF or CR.
// For files that people write: lists, configurations, scenarios. Not for bytes that mean themselves
// (stores, payloads).
// Errors: kInvalid for UTF-16 that is not valid.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "reference/base/status.h"

namespace atrest {

// BYTES as UTF-8 without a mark, each line ended by '\n'. Text without a mark keeps its bytes,
// whether they are UTF-8 or not.
Result<std::string> SavedText(std::string_view bytes);

// BYTES have no mark.
Result<std::string> Utf16ToUtf8(std::string_view bytes, bool is_big_endian);

}  // namespace atrest
