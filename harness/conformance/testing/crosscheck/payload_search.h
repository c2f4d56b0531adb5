// Searches a folder for the payloads and headers that a history has published. This is the oracle
// of `audit`, so it uses none of the store readers. It finds the encodings that the disk oracle's
// canary check knows, also within S2 streams. Text that could occur by chance is not searched for.
// Errors: the Status of the file system.
// Threads: one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/conformance/oracles/disk/text_search.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::crosscheck {

class PayloadSearch {
 public:
  explicit PayloadSearch(const std::vector<scenario::Step>& history);

  // Returns the relative path of the first file that holds such a text; empty if there is none.
  Result<std::string> FirstFileIn(const std::string& folder) const;
  bool IsFoundIn(std::string_view file) const;

 private:
  bool Matches(std::string_view bytes) const;

  disktruth::CanaryCheck canaries_;
  disktruth::TextSearch short_texts_;  // These are too short for the canary check.
};

}  // namespace atrest::crosscheck
