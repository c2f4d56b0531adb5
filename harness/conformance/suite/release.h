// The releases of a server, as its version output and the names of known-failure lists give them,
// and which of them is nearest to another.
// Threads: values.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atrest::suite {

struct Release {
  std::string name;                     // "2.13.0-RC.1"; safe as part of a file name
  std::array<int64_t, 3> numbers = {};  // major, minor and patch
};

// The release in a text such as "nats-server: v2.13.0-RC.1"; none if the text has no number.
std::optional<Release> ReleaseIn(const std::string& text);

// Sorts RELEASES by their distance from OWN, the nearest first. The same minor version is nearer
// than any other, and of two equally near releases the older one comes first.
void SortByDistance(const Release& own, std::vector<Release>& releases);

}  // namespace atrest::suite
