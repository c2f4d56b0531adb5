#include "harness/drivers/server/start_limit.h"

#include <gtest/gtest.h>

namespace atrest::driver {
namespace {

using std::chrono::seconds;

TargetFile TrialOf(const std::string& program, seconds answer_max = seconds(10)) {
  TargetFile target;
  target.program = program;
  target.is_trial = true;
  target.answer_max = answer_max;
  return target;
}

TEST(StartLimitTest, FourTrialsOfAServerThatHangsTakeLessThanThirtySeconds) {
  const TargetFile target = TrialOf("hangs");
  std::chrono::milliseconds total(0);
  for (int trial = 0; trial < 4; ++trial) {
    total += StartLimit(target, 1);
    NoteEndOfStart(target, /*has_hung=*/true);
  }
  EXPECT_LT(total, seconds(30));
  EXPECT_EQ(StartLimit(TrialOf("another"), 1), seconds(20));
  NoteEndOfStart(target, /*has_hung=*/false);
  EXPECT_EQ(StartLimit(target, 1), seconds(20));
}

TEST(StartLimitTest, TheTimeoutForAnAnswerOnlyRaisesTheLimit) {
  EXPECT_EQ(StartLimit(TrialOf("slow", seconds(60)), 1), seconds(120));
  EXPECT_EQ(StartLimit(TrialOf("quick", seconds(1)), 1), seconds(20));
}

TEST(StartLimitTest, AStartInATestKeepsItsWholeTime) {
  TargetFile target = TrialOf("hung before");
  NoteEndOfStart(target, /*has_hung=*/true);
  target.is_trial = false;
  EXPECT_EQ(StartLimit(target, 3), seconds(90));
}

}  // namespace
}  // namespace atrest::driver
