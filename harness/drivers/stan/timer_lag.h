// Measures how far a scenario has fallen behind its own schedule on a server with a real clock.
// A scenario that waits 1.5 s for one redelivery assumes that its other steps take no time. If they
// take half a second, a correct server has redelivered twice.
// Threads: none shared.
#pragma once

#include <chrono>
#include <optional>

namespace atrest::driver {

class TimerLag {
 public:
  using Clock = std::chrono::steady_clock;

  // The schedule begins with the first step of a named client.
  void NoteClientStep(Clock::time_point began, Clock::time_point ended) {
    if (!first_) first_ = began;
    lag_ = ended - *first_ - waited_;
  }
  void NoteWait(Clock::duration planned) {
    if (first_) waited_ += planned;
  }

  // Whether the scenario has waited for the server's timers, and may have been too slow for them.
  bool is_late() const { return waited_.count() > 0 && lag_ > kLagMax; }

 private:
  static constexpr std::chrono::milliseconds kLagMax{200};

  std::optional<Clock::time_point> first_;
  Clock::duration waited_{};
  Clock::duration lag_{};
};

}  // namespace atrest::driver
