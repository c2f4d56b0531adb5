// Base64 (RFC 4648 section 4, with padding) of bytes in stores.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "reference/base/bytes.h"

namespace atrest::stores {

std::string ToBase64(ByteView bytes);
void AppendBase64(ByteView bytes, std::string& to);
// Returns base64 TEXT in the alphabet for URLs, without padding.
std::string ForUrls(std::string text);
// nullopt unless TEXT is what ToBase64 gives of some bytes.
std::optional<Bytes> FromBase64(const std::string& text);

}  // namespace atrest::stores
