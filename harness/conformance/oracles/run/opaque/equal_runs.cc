#include "harness/conformance/oracles/run/opaque/equal_runs.h"

#include <algorithm>
#include <cstring>
#include <functional>
#include <iterator>
#include <map>
#include <utility>

namespace atrest::runner {
namespace {

using WindowDigests = std::vector<uint64_t>;

constexpr size_t kComparedWindowBytes = 16;
// At this rate, kEqualBytesMin bytes still have 16 windows in the sample.
constexpr unsigned kSampleShiftMax = 5;

uint64_t MixBits(uint64_t value) {
  value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9;
  value = (value ^ value >> 27) * 0x94D049BB133111EB;
  return value ^ value >> 31;
}

uint64_t WordAt(const std::string& bytes, size_t at) {
  uint64_t word = 0;
  std::memcpy(&word, bytes.data() + at, sizeof(word));
  return word;
}

void KeepSample(unsigned shift, WindowDigests& digests) {
  std::erase_if(digests, [&](uint64_t digest) { return digest > UINT64_MAX >> shift; });
}

WindowDigests SampleOf(const RunWindows& run, unsigned shift) {
  WindowDigests sample = run.digests();
  KeepSample(shift, sample);
  return sample;
}

// The number of distinct windows that only one run has, by how often each has appeared.
using RepeatCounts = std::map<size_t, size_t, std::greater<>>;

RepeatCounts CountOwnWindows(const WindowDigests& run, const WindowDigests& other, unsigned shift) {
  RepeatCounts counts;
  size_t in_other = 0;
  for (size_t begin = 0, end = 0; begin < run.size(); begin = end) {
    while (end < run.size() && run[end] == run[begin]) ++end;
    while (in_other < other.size() && other[in_other] < run[begin]) ++in_other;
    if (in_other == other.size() || other[in_other] != run[begin])
      counts[end - begin] += size_t{1} << shift;
  }
  return counts;
}

size_t WindowsSeenAtLeast(size_t times, const RepeatCounts& counts) {
  size_t total = 0;
  for (const auto& [appearances, windows] : counts) total += appearances >= times ? windows : 0;
  return total;
}

// The margin absorbs the random variation in the size of what both runs copy.
bool HasMoreRepeats(const RepeatCounts& equal, const RepeatCounts& control) {
  return std::ranges::any_of(equal, [&](const auto& entry) {
    const size_t times = entry.first;
    return times > 1 && WindowsSeenAtLeast(times, equal) >=
                            WindowsSeenAtLeast(times, control) * 3 / 2 + kEqualBytesMin;
  });
}

// Random payloads cannot be stored in fewer bytes than they have, but a sample is only an estimate.
bool CanHoldPayloads(const RepeatCounts& control, size_t payload_bytes) {
  return payload_bytes > 0 && WindowsSeenAtLeast(1, control) >= payload_bytes * 3 / 4;
}

}  // namespace

void RunWindows::HalveSample(std::vector<uint64_t>& current) {
  ++sample_shift_;
  for (WindowDigests* digests : {&current, &previous_, &digests_})
    KeepSample(sample_shift_, *digests);
}

void RunWindows::Add(const StoreImage& state) {
  WindowDigests current;
  for (const auto& [path, bytes] : state.files) {
    for (size_t at = 0; at + kComparedWindowBytes <= bytes.size(); ++at) {
      const uint64_t head = WordAt(bytes, at);
      const uint64_t tail = WordAt(bytes, at + sizeof(head));
      if (head == tail) {  // Padding and preallocated space are passed over quickly.
        at += sizeof(head) - 1;
        continue;
      }
      const uint64_t digest = MixBits(MixBits(head) + tail);
      if (digest > UINT64_MAX >> sample_shift_) continue;
      current.push_back(digest);
      if (current.size() > capacity_) HalveSample(current);
      if (sample_shift_ > kSampleShiftMax) return;
    }
  }
  std::ranges::sort(current);
  WindowDigests appeared;
  std::ranges::set_difference(current, previous_, std::back_inserter(appeared));
  WindowDigests all;
  std::ranges::merge(digests_, appeared, std::back_inserter(all));
  digests_ = std::move(all);
  previous_ = std::move(current);
}

RunComparison CompareRepeats(const RunWindows& equal, const RunWindows& control,
                             size_t payload_bytes) {
  const unsigned shift = std::max(equal.sample_shift(), control.sample_shift());
  if (shift > kSampleShiftMax) return RunComparison::kTooLarge;
  const WindowDigests of_equal = SampleOf(equal, shift);
  const WindowDigests of_control = SampleOf(control, shift);
  const RepeatCounts in_equal = CountOwnWindows(of_equal, of_control, shift);
  const RepeatCounts in_control = CountOwnWindows(of_control, of_equal, shift);
  if (!CanHoldPayloads(in_control, payload_bytes)) return RunComparison::kNoPayloads;
  if (!HasMoreRepeats(in_equal, in_control)) return RunComparison::kUnrelated;
  const bool has_fewer_distinct =
      WindowsSeenAtLeast(1, in_equal) + kEqualBytesMin <= WindowsSeenAtLeast(1, in_control);
  return has_fewer_distinct ? RunComparison::kEqualBytes : RunComparison::kAmbiguous;
}

RunComparison CompareAcrossKeys(const RunWindows& first, const RunWindows& second,
                                const RunWindows& control, size_t payload_bytes) {
  const unsigned shift =
      std::max({first.sample_shift(), second.sample_shift(), control.sample_shift()});
  if (shift > kSampleShiftMax) return RunComparison::kTooLarge;
  const WindowDigests of_first = SampleOf(first, shift);
  const WindowDigests of_control = SampleOf(control, shift);
  if (!CanHoldPayloads(CountOwnWindows(of_control, of_first, shift), payload_bytes))
    return RunComparison::kNoPayloads;
  WindowDigests shared;
  std::ranges::set_intersection(of_first, second.digests(), std::back_inserter(shared));
  const size_t bytes = WindowsSeenAtLeast(1, CountOwnWindows(shared, of_control, shift));
  return bytes >= kEqualBytesMin ? RunComparison::kEqualBytes : RunComparison::kUnrelated;
}

}  // namespace atrest::runner
