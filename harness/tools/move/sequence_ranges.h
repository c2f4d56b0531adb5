// A set of sequences as ranges: as large as it has holes, however many messages there are.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace atrest::moving {

class SequenceRanges {
 public:
  void Add(uint64_t sequence) { AddRange(sequence, sequence); }
  void AddRange(uint64_t first, uint64_t last);
  void Remove(uint64_t sequence);

  bool empty() const { return ranges_.empty(); }
  uint64_t first() const { return empty() ? 0 : ranges_.begin()->first; }
  uint64_t last() const { return empty() ? 0 : ranges_.rbegin()->second; }
  uint64_t size() const { return CountWithin(0, UINT64_MAX); }
  bool Contains(uint64_t sequence) const { return CountWithin(sequence, sequence) == 1; }
  uint64_t CountWithin(uint64_t first, uint64_t last) const;
  uint64_t CountShared(const SequenceRanges& other) const;
  // Those that OTHER does not have; the lowest, at most MAX.
  std::vector<uint64_t> Without(const SequenceRanges& other, size_t max) const;

 private:
  std::map<uint64_t, uint64_t> ranges_;  // first -> last; they do not touch
};

}  // namespace atrest::moving
