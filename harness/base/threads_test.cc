#include "harness/base/threads.h"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <new>
#include <utility>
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

TEST(ParallelForTest, ATeamKeepsItsThreadsFromOneLoopToTheNext) {
  ThreadTeam team;
  std::atomic<size_t> threads = 0;
  for (int loop = 0; loop < 50; ++loop) {
    std::latch all(3);
    team.For(3, 3, [&](size_t /*index*/) {
      thread_local const ThreadTeam* counted = nullptr;
      if (std::exchange(counted, &team) != &team) ++threads;
      all.arrive_and_wait();
    });
  }
  EXPECT_EQ(threads, 3U);
}

TEST(ParallelForTest, PassesAnExceptionToTheCaller) {
  EXPECT_THROW(ParallelFor(100, 4, [](size_t) { throw std::bad_alloc(); }), std::bad_alloc);
}

}  // namespace
}  // namespace atrest
