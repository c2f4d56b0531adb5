// Words the sequences of some messages for a report. Threads: pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/base/text.h"
#include "harness/stores/jetstream/sequences.h"

namespace atrest::rescue {

// "4 messages, sequence 2, 7 to 9"
inline std::string LostRangesText(const std::vector<stores::jetstream::SequenceRange>& ranges,
                                  size_t shown_max = 1000) {
  uint64_t count = 0;
  std::vector<std::string> shown;
  for (const stores::jetstream::SequenceRange& range : ranges) {
    count += range.size();
    if (shown.size() == shown_max) continue;
    shown.push_back(std::to_string(range.first) +
                    (range.size() > 1 ? " to " + std::to_string(range.last) : ""));
  }
  return Counted(count, "message") + ", sequence " + Join(shown) +
         (shown.size() < ranges.size() ? " and more" : "");
}

inline nlohmann::ordered_json RangesJson(
    const std::vector<stores::jetstream::SequenceRange>& ranges) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& [first, last] : ranges) json.push_back({first, last});
  return json;
}

}  // namespace atrest::rescue
