#include "reference/env/posix_threads.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace atrest::env {
namespace {

// The counts are plain: under the thread sanitizer a job that runs beside its reader fails this.
TEST(WorkAheadTest, EachAwaitedJobIsDoneOnceAndNoneRunsBehindTheEnd) {
  Helper helper;
  for (size_t round = 0; round < 500; ++round) {
    std::vector<int> first(40);
    std::vector<int> second(40);
    {
      WorkAhead one(helper, first.size(), [&](size_t job, WorkAhead::Worker) { ++first[job]; });
      WorkAhead two(helper, second.size(), [&](size_t job, WorkAhead::Worker) { ++second[job]; });
      for (size_t job = 0; job < round % second.size(); ++job) {
        two.Await(job);
        ASSERT_EQ(second[job], 1);
      }
    }
    // What was begun is a row of jobs from the first on.
    for (const std::vector<int>& counts : {first, second}) {
      ASSERT_LE(counts.front(), 1);
      ASSERT_TRUE(std::ranges::is_sorted(counts, std::greater()));
    }
  }
}

}  // namespace
}  // namespace atrest::env
