#include "harness/stores/workers.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::stores {
namespace {

Status FailIfOdd(size_t i) { return i % 2 == 0 ? Status() : Status(Code::kIo, std::to_string(i)); }

void Backwards(size_t count, size_t /*threads*/, const Workers::Work& work) {
  while (count > 0) work(--count);
}

TEST(WorkersTest, TheLowestFailureIsToldInAnyOrder) {
  for (const Workers& workers : {Workers(), Workers{2, Backwards}})
    EXPECT_EQ(workers.ForEachFile({1, 1, 1, 1}, FailIfOdd).message(), "1");
}

TEST(WorkersTest, WorkEndsAtAFailureAndProgressComesToItsEnd) {
  std::string told;
  Workers workers;
  workers.on_progress = [&](size_t done, size_t all, uint64_t bytes) {
    told += std::to_string(done) + "/" + std::to_string(all) + ":" + std::to_string(bytes) + " ";
  };
  const auto work = [&](size_t i) {
    told += "work ";
    return FailIfOdd(i);
  };
  EXPECT_FALSE(workers.ForEachFile({10, 20, 30}, work).ok());
  EXPECT_EQ(told, "0/3:0 work 1/3:10 work 2/3:30 3/3:60 ");
}

}  // namespace
}  // namespace atrest::stores
