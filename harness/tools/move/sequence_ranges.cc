#include "harness/tools/move/sequence_ranges.h"

#include <algorithm>
#include <iterator>

namespace atrest::moving {

void SequenceRanges::AddRange(uint64_t first, uint64_t last) {
  auto at = ranges_.upper_bound(first);
  if (at != ranges_.begin() && std::prev(at)->second + 1 >= first) {
    --at;
    first = at->first;
  }
  while (at != ranges_.end() && at->first <= last + 1) {
    last = std::max(last, at->second);
    at = ranges_.erase(at);
  }
  ranges_[first] = last;
}

void SequenceRanges::Remove(uint64_t sequence) {
  auto at = ranges_.upper_bound(sequence);
  if (at == ranges_.begin() || (--at)->second < sequence) return;
  const uint64_t first = at->first;
  const uint64_t last = at->second;
  ranges_.erase(at);
  if (first < sequence) ranges_[first] = sequence - 1;
  if (sequence < last) ranges_[sequence + 1] = last;
}

uint64_t SequenceRanges::CountWithin(uint64_t first, uint64_t last) const {
  uint64_t count = 0;
  auto at = ranges_.upper_bound(first);
  if (at != ranges_.begin()) --at;
  for (; at != ranges_.end() && at->first <= last; ++at) {
    const uint64_t from = std::max(first, at->first);
    const uint64_t to = std::min(last, at->second);
    if (from <= to) count += to - from + 1;
  }
  return count;
}

uint64_t SequenceRanges::CountShared(const SequenceRanges& other) const {
  uint64_t count = 0;
  for (const auto& [first, last] : ranges_) count += other.CountWithin(first, last);
  return count;
}

std::vector<uint64_t> SequenceRanges::Without(const SequenceRanges& other, size_t max) const {
  std::vector<uint64_t> missing;
  for (const auto& [first, last] : ranges_) {
    for (uint64_t at = first; at <= last && missing.size() < max; ++at) {
      const auto behind = other.ranges_.upper_bound(at);
      const bool is_there = behind != other.ranges_.begin() && std::prev(behind)->second >= at;
      if (is_there) {
        at = std::prev(behind)->second;
      } else {
        missing.push_back(at);
      }
    }
  }
  return missing;
}

}  // namespace atrest::moving
