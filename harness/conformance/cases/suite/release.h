// The releases of a server, as its version output and the names of known-failure lists give them,
// which of them is nearest to another, ranges of them, and the place of a build among them.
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

// Whether the name ends like "-RC.1" or "-dev". Any other suffix, such as the name of a fork,
// belongs to a build of the release itself.
bool IsPreRelease(const Release& build);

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

// Where a build without a list of its own lies among the measured releases, and so what it can have
// (docs/reference/known-defects.md#unmeasured-builds).
class PlaceOfBuild {
 public:
  // REQUIRES: `measured` is not empty.
  PlaceOfBuild(const Release& build, const std::vector<nats::Release>& measured);

  // Whether it can have a defect that is recorded for these ranges. A range that begins or ends at
  // a measured release may go on towards the next one. Any other limit is exact.
  bool CanHave(const std::vector<ReleaseRange>& ranges) const;
  // The measured releases in which its defects may take the same forms, the oldest first.
  const std::vector<nats::Release>& neighbours() const { return neighbours_; }
  // Whether it can show a form that its defect takes in these ranges.
  bool CanShow(const std::vector<ReleaseRange>& ranges) const;

 private:
  bool IsIn(const ReleaseRange& range) const;

  // A pre-release lies between two releases. For any other build, these are the same.
  nats::Release oldest_;
  nats::Release newest_;
  std::optional<nats::Release> before_;  // The next measured release on either side.
  std::optional<nats::Release> after_;
  std::vector<nats::Release> neighbours_;
};

}  // namespace atrest::suite
