#include "harness/drivers/process/admission.h"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <stdexcept>
#include <thread>
#include <vector>

#include "harness/drivers/process/jobs.h"

namespace atrest::runner {
namespace {

TEST(AdmissionTest, WithoutASchedulerThePiecesRunInOrderOnTheCallersThread) {
  std::vector<size_t> order;
  const std::thread::id caller = std::this_thread::get_id();
  DoSideBySide(4, 4, [&](size_t index) {
    EXPECT_EQ(std::this_thread::get_id(), caller);
    order.push_back(index);
  });
  EXPECT_EQ(order, (std::vector<size_t>{0, 1, 2, 3}));
}

TEST(AdmissionTest, PiecesThatWaitForEachOtherAllGetATurn) {
  const Schedule schedule(3);
  std::latch all(3);
  std::atomic<size_t> sum = 0;
  DoSideBySide(3, 3, [&](size_t index) {
    all.arrive_and_wait();
    sum += index + 1;
  });
  EXPECT_EQ(sum, 6U);
}

TEST(AdmissionTest, AnExceptionOfAnyThreadReachesTheCaller) {
  const Schedule schedule(2);
  std::latch both(2);
  const std::thread::id caller = std::this_thread::get_id();
  const auto work = [&](size_t /*index*/) {
    both.arrive_and_wait();
    if (std::this_thread::get_id() != caller) throw std::runtime_error("a helper's");
  };
  EXPECT_THROW(DoSideBySide(2, 2, work), std::runtime_error);
}

struct PiecesUnderWay {
  std::atomic<int> now = 0;
  std::atomic<int> most = 0;
  std::atomic<int> done = 0;
};

TEST(AdmissionTest, PoolsAndThreadsWithinPoolsShareOneLimitAndNeverComeToAHalt) {
  for (const int limit : {1, 2, 3}) {
    Shared<PiecesUnderWay> shared;
    PiecesUnderWay& pieces = *shared.get();
    const auto leaf = [&](size_t /*index*/) {
      const int now = ++pieces.now;
      for (int most = pieces.most; most < now;) pieces.most.compare_exchange_strong(most, now);
      std::this_thread::yield();
      --pieces.now;
      ++pieces.done;
    };
    const auto pool_of = [](const std::function<void()>& work, bool is_on_demand) {
      Jobs jobs;
      jobs.jobs = jobs.pieces = 4;
      jobs.work = [work](size_t /*piece*/) { return work(), std::string(); };
      jobs.done = [](size_t, const auto& answer, const std::string& how) {
        EXPECT_TRUE(answer) << how;
      };
      if (is_on_demand) jobs.has_next = [left = 4]() mutable { return left-- > 0; };
      return jobs;
    };
    const Jobs inner = pool_of([&] { DoSideBySide(4, 4, leaf); }, /*is_on_demand=*/true);
    Jobs outer = pool_of([&] { (void)DoInJobs(inner); }, /*is_on_demand=*/false);
    outer.jobs = static_cast<uint64_t>(limit);
    ASSERT_TRUE(DoInJobs(outer).ok());
    EXPECT_EQ(pieces.done, 64);
    EXPECT_LE(pieces.most, limit);
  }
}

}  // namespace
}  // namespace atrest::runner
