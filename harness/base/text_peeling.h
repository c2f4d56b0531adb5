// Text as editors and shells save it, step by step on the way to what was meant: another encoding,
// a byte order mark, a line end, blanks, quotes.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace atrest::keys {

// Each returns nullopt where TEXT has nothing of the kind.

// UTF-16 with a byte order mark as UTF-8, its line ends as LF. nullopt too where it is not valid.
std::optional<std::string> FromUtf16(std::string_view text);
std::optional<std::string> WithoutBom(std::string_view text);
// Without the last line end: LF, CR LF or CR.
std::optional<std::string> WithoutLineEnd(std::string_view text);
// Without blanks, tabs and line ends at both ends; no-break spaces count as blanks.
std::optional<std::string> WithoutBlanks(std::string_view text);
// Without a pair of quotes, either kind, around all of it.
std::optional<std::string> WithoutQuotes(std::string_view text);

}  // namespace atrest::keys
