// Compares the stored bytes of several runs without knowing their format.
//
// A window is any 16 consecutive bytes of a file, so a stretch of n random bytes has about n
// distinct windows. The bytes alone do not say why a window repeats: it may be a constant of the
// format, a copy in a write-ahead log or backup, or a second ciphertext that equals the first. Each
// comparison therefore has a control run, which does the same steps with payloads that all differ.
// It has the same constants and copies, but no equal ciphertexts.
// Ownership: only digests are kept. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/conformance/oracles/run/opaque/store_image.h"

namespace atrest::runner {

// Shorter equal stretches may be harmless, such as the digest of a payload.
inline constexpr size_t kEqualBytesMin = 512;

// The windows that have appeared in the files of one run.
class RunWindows {
 public:
  // With more than `capacity` windows, only those with small digests are kept, as a sample.
  explicit RunWindows(size_t capacity = size_t{4} << 20) : capacity_(capacity) {}

  // Adds the next state of the store. A window counts again if it now occurs more often than in the
  // previous state, so a log that is emptied and refilled with the same bytes shows as a repeat.
  void Add(const StoreImage& state);

  // They are sorted, and each occurs as often as its window has appeared.
  const std::vector<uint64_t>& digests() const { return digests_; }
  // The sample has the digests up to UINT64_MAX >> sample_shift().
  unsigned sample_shift() const { return sample_shift_; }

 private:
  void HalveSample(std::vector<uint64_t>& current);

  size_t capacity_;
  unsigned sample_shift_ = 0;
  std::vector<uint64_t> previous_;
  std::vector<uint64_t> digests_;
};

enum class RunComparison {
  kUnrelated,   // The payloads have left no equal bytes.
  kEqualBytes,  // They have.
  kAmbiguous,   // More bytes repeat than in the control run, but they may be copies.
  kNoPayloads,  // The files of the control run are too small for its payloads.
  kTooLarge,    // The sample is too thin to show a payload.
};

// Whether the equal payloads or blocks of the run `equal` have equal ciphertexts. That takes two
// signs: more repeated windows than in `control`, which a copy could also cause, and fewer distinct
// ones, which compression could also cause. `payload_bytes` is the total that each run published.
RunComparison CompareRepeats(const RunWindows& equal, const RunWindows& control,
                             size_t payload_bytes);

// Whether two runs with the same payloads but different keys share windows that `control` lacks.
RunComparison CompareAcrossKeys(const RunWindows& first, const RunWindows& second,
                                const RunWindows& control, size_t payload_bytes);

}  // namespace atrest::runner
