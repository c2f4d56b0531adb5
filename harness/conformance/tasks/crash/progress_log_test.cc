#include "harness/conformance/tasks/crash/progress_log.h"

#include <gtest/gtest.h>

#include <sstream>

namespace atrest::crash {
namespace {

TEST(CrashProgressTest, ASlowWorkloadGetsOneLineForEachInterval) {
  struct HalfSteps : env::Clock {
    int64_t NowNs() override { return ns += ProgressLog::kIntervalNs / 2; }
    int64_t ns = 0;
  } clock;
  std::ostringstream out;
  ProgressLog progress("crash/a", clock, out);
  for (size_t left = 5; left > 0; --left) progress(left - 1);
  EXPECT_EQ(out.str(),
            "crash/a: 2 of at least 5 crash states\ncrash/a: 4 of at least 5 crash states\n");
}

}  // namespace
}  // namespace atrest::crash
