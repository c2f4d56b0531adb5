// The percent-encoding of URLs (RFC 3986), by Boost.URL.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace atrest {

// Escapes every byte but letters, digits and those in KEPT.
std::string PercentEncoded(std::string_view text, const char* kept = "");

// Returns nothing if a percent sign lacks its two hexadecimal digits.
std::optional<std::string> PercentDecoded(std::string_view text, bool plus_is_space = false);

}  // namespace atrest
