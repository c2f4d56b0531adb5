// Combines the findings of several ranges of releases into those for all of them.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

class FindingsByRelease {
 public:
  // RANGES are ascending and adjacent, and are borrowed.
  explicit FindingsByRelease(const std::vector<Releases>& ranges) : ranges_(ranges) {}

  // Must be called for each range in turn.
  void Add(Findings findings);
  // A finding that only some ranges have names their releases. It leaves the answer open, unless
  // every range has a certain loss.
  Findings Combined() &&;

 private:
  struct Entry {
    Finding finding;
    std::vector<size_t> ranges;
  };

  std::string ReleasesOf(const Entry& entry) const;

  const std::vector<Releases>& ranges_;
  size_t added_ = 0;
  bool is_never_safe_ = true;
  std::vector<Entry> entries_;
  std::map<std::tuple<std::string, std::string, std::string, std::string>, size_t> positions_;
};

}  // namespace atrest::analysis::jetstream
