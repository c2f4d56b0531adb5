#include "harness/base/threads.h"

#include <gtest/gtest.h>

#include <new>
#include <vector>

namespace atrest {
namespace {

TEST(ParallelForTest, CallsTheWorkOnceForEachIndex) {
  for (const size_t threads : {0U, 1U, 4U, 100U}) {
    for (const size_t count : {0U, 1U, 40U}) {
      std::vector<int> calls(count);
      ParallelFor(count, threads, [&](size_t index) { ++calls.at(index); });
      EXPECT_EQ(calls, std::vector<int>(count, 1)) << threads << " threads";
    }
  }
}

TEST(ParallelForTest, PassesAnExceptionToTheCaller) {
  EXPECT_THROW(ParallelFor(100, 4, [](size_t) { throw std::bad_alloc(); }), std::bad_alloc);
}

}  // namespace
}  // namespace atrest
