// Scenarios and lists quote messages that end in the words of a library, such as bbolt or the Go
// runtime. Those change when the server is built with another version of the library, although the
// server behaves the same.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace atrest::scenario {

// Returns `seen` with a library's message worded as it is in `expected`, if the two differ only in
// that library's details. Otherwise the result differs from `expected`, as `seen` does. The
// server's own words, and which error the library reports, are never changed.
std::string WithLibraryWordingOf(std::string_view expected, std::string seen);

}  // namespace atrest::scenario
