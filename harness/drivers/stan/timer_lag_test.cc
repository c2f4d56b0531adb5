#include "harness/drivers/stan/timer_lag.h"

#include <gtest/gtest.h>

namespace atrest::driver {
namespace {

bool IsLateAfter(int waited_ms, int elapsed_ms) {
  const TimerLag::Clock::time_point start;
  const auto end = start + std::chrono::milliseconds(elapsed_ms);
  TimerLag lag;
  lag.NoteWait(std::chrono::seconds(9));  // No client exists yet, so this does not count.
  lag.NoteClientStep(start, start);
  lag.NoteWait(std::chrono::milliseconds(waited_ms));
  lag.NoteClientStep(end, end);
  return lag.is_late();
}

TEST(TimerLagTest, AScenarioIsLateOnlyIfItWaitsAndTakesMuchLongerThanItsWaits) {
  EXPECT_FALSE(IsLateAfter(1500, 1550));
  EXPECT_TRUE(IsLateAfter(1500, 2000));
  EXPECT_FALSE(IsLateAfter(0, 2000));
}

}  // namespace
}  // namespace atrest::driver
