// Releases of a server, and ranges of them, as `--server-version` names them.
// Errors: ParseReleases returns kInvalid with a sentence for the user. Threads: values.
#pragma once

#include <compare>
#include <string>
#include <string_view>

#include "reference/base/status.h"

namespace atrest::analysis {

// As the minor or patch number of the end of a range, this stands for every later number.
inline constexpr int kAnyNumber = 9999;

struct Release {
  int major = 0;
  int minor = 0;
  int patch = 0;
  friend auto operator<=>(const Release&, const Release&) = default;
};

// The releases from `first` to `last`, both included. The default value holds all releases.
struct Releases {
  Release first = {};
  Release last = {kAnyNumber, kAnyNumber, kAnyNumber};

  bool empty() const { return last < first; }
  bool Contains(const Release& release) const { return first <= release && release <= last; }
  bool Contains(const Releases& other) const { return first <= other.first && other.last <= last; }
  bool Overlaps(const Releases& other) const { return !Intersection(other).empty(); }
  Releases Intersection(const Releases& other) const;
  friend bool operator==(const Releases&, const Releases&) = default;
};

// Accepts one release ("2.10.29", "v2.12.0-RC.1"), a series ("2.10"), or a range ("2.10.27..2.12").
Result<Releases> ParseReleases(std::string_view text);

// "2.10.29", "2.10", "2.10.0 to 2.11.11", "2.14 and later", "up to 2.9" or "any release".
std::string ToText(const Releases& releases);

}  // namespace atrest::analysis
