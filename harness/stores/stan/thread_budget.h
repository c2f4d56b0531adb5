// Limits the threads that work on slices, so that memory does not grow with the number of cores.
// Threads: a pure function.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/stores/workers.h"

namespace atrest::stores {

// The memory that ReadSlice needs for each message of the slice.
inline constexpr uint64_t kSliceReadingBytes = 56;

inline Workers WithinMemory(Workers workers, uint64_t bytes_per_thread) {
  constexpr uint64_t kBudget = 200 << 20;
  const uint64_t affordable = kBudget / std::max<uint64_t>(bytes_per_thread, 1);
  workers.threads = std::max<size_t>(std::min<size_t>(workers.threads, affordable), 1);
  return workers;
}

}  // namespace atrest::stores
