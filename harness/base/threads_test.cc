#include "harness/base/threads.h"

#include <gtest/gtest.h>

#include <vector>

namespace atrest {
namespace {

TEST(ParallelForTest, CallsTheWorkOnceForEachIndex) {
  for (const size_t threads : {0, 1, 4, 100}) {
    for (const size_t count : {0, 1, 40}) {
      std::vector<int> calls(count);
      ParallelFor(count, threads, [&](size_t index) { ++calls.at(index); });
      EXPECT_EQ(calls, std::vector<int>(count, 1)) << threads << " threads";
    }
  }
}

}  // namespace
}  // namespace atrest
