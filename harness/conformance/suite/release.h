// The releases of a server, as its version output and the names of known-failure lists give them,
// which of them is nearest to another, and ranges of them.
// Threads: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/nats/release.h"

namespace atrest::suite {

// A release with the name that the server gives it.
struct Release {
  std::string name;  // "2.13.0-RC.1"; safe as part of a file name
  nats::Release numbers = {};
};

// The release in a text such as "nats-server: v2.13.0-RC.1"; none if the text has no number.
std::optional<Release> ReleaseIn(const std::string& text);

// Sorts RELEASES by their distance from OWN, the nearest first. The same minor version is nearer
// than any other, and of two equally near releases the older one comes first.
void SortByDistance(const Release& own, std::vector<Release>& releases);

// The releases from `first` to `last`, both included. Without `last`, all later ones belong to it.
struct ReleaseRange {
  // Reads "2.9.10", "2.12.15..2.14.5" or "2.15.1..". Returns nothing for any other text.
  static std::optional<ReleaseRange> Parse(std::string_view text);

  bool Contains(const nats::Release& release) const {
    return first <= release && release <= last.value_or(release);
  }

  nats::Release first = {};
  std::optional<nats::Release> last = {};
};

}  // namespace atrest::suite
