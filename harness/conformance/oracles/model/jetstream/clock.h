// Time as the model of JetStream knows it. The model reads no real clock, so that a saved run is
// judged like the original. It keeps two bounds instead: the scenario's own waits have certainly
// passed, and a generous allowance for each step may have passed. A short time limit may therefore
// run out at any moment, and a long one does not.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/scenario/jetstream/steps.h"

namespace atrest::oracle {

inline constexpr int64_t kMsPerSecond = 1000;

struct StepClock {
  // A machine may stall this long on top of the allowances.
  static constexpr int64_t kStallMs = 30'000;
  static constexpr int64_t kFlushMs = scenario::kFlushMs;
  // It writes a consumer's state ten times a second, so even a kill spares what is this old.
  static constexpr int64_t kStoredMs = 2000;

  int64_t waited_ms = 0;
  int64_t allowed_ms = 0;  // It grows with every step, so it also puts steps in order.
  size_t step = 0;         // Its index in the scenario.

  bool HasPassed(int64_t ms, const StepClock& since) const {
    return waited_ms - since.waited_ms >= ms;
  }
  bool MayHavePassed(int64_t ms, const StepClock& since) const {
    return allowed_ms - since.allowed_ms + kStallMs >= ms;
  }
};

}  // namespace atrest::oracle
