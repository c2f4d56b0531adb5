// Base64 (RFC 4648 section 4, with padding), by Botan.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::crypto {

std::string ToBase64(ByteView bytes);
std::optional<Bytes> FromBase64(std::string_view text);

}  // namespace atrest::crypto
