// A series is a compact way to write many distinct payloads that a search of the disk can find.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace atrest::scenario {

struct Series {
  std::string text;
  uint64_t count = 1;
  uint64_t size = 0;  // If this is more than "TEXT#000001" needs, that is repeated to this size.
  uint64_t first = 1;
  bool noise = false;  // Pseudo-random letters fill the size, so that compression saves nothing.
};

// Returns "TEXT#000001", "TEXT#000002" and so on.
std::vector<std::string> PayloadsOf(const Series& series);

// Repeats a shorter payload, after a space, up to this size.
void RepeatToSize(uint64_t size, std::string& payload);

// Returns the longest series with which `payloads` continue at `at`. Its count is 0 if there is
// none.
Series SeriesAt(const std::vector<std::string>& payloads, size_t at);

}  // namespace atrest::scenario
