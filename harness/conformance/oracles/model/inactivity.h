// Whether the running server may have deleted a channel for inactivity. The server then creates it
// again at the next publish, and its sequences begin with 1 (standalone.md 1.6). A busy machine can
// delay any step, so only a limit that is longer than the whole scenario rules a deletion out.
// Threads: values.
#pragma once

#include <cstdint>
#include <variant>

#include "harness/scenario/scenario.h"

namespace atrest::oracle {

// Apart from its waits, the steps of a scenario never take this long.
inline constexpr int64_t kStepsMsMax = 1'800'000;

class Inactivity {
 public:
  void Follow(const scenario::Action& action) {
    if (const auto* start = std::get_if<scenario::Start>(&action)) {
      limit_ms_ = start->settings.max_inactivity_ms.value_or(0);
      waited_ms_ = 0;
    } else if (const auto* wait = std::get_if<scenario::Wait>(&action)) {
      waited_ms_ += wait->ms;
    }
  }

  bool MayDeleteChannels() const { return limit_ms_ > 0 && limit_ms_ <= kStepsMsMax + waited_ms_; }

 private:
  int64_t limit_ms_ = 0;
  int64_t waited_ms_ = 0;  // Since the start, which sets every channel's timer anew.
};

}  // namespace atrest::oracle
