#include "harness/conformance/tasks/bench/figures.h"

#include <gtest/gtest.h>

namespace atrest::bench {
namespace {

TEST(FiguresTest, RatiosArePairedByRound) {
  const Rounds off = {{1000}, {4000}, {2000}};
  const Rounds aes = {{900}, {1000}, {1600}};
  const auto all = FiguresOf({{128, {{off, aes, aes}, {off, off, aes}}}}, {"a", "b"});
  ASSERT_EQ(all.size(), 5u);
  EXPECT_EQ(all[0].Cell(all[0].columns[0], kPublish), "2,000");
  // The ratio of the medians would be 0.50.
  EXPECT_EQ(all[1].Cell(all[1].columns[0], kPublish), "0.80 (0.25-0.90)");
  EXPECT_EQ(all[4].title, "128 bytes, a / b");
  EXPECT_EQ(all[4].Cell(all[4].columns[1], kPublish), "0.80 (0.25-0.90)");
  EXPECT_EQ(all[4].Cell(all[4].columns[2], kPublish), "1.00 (1.00-1.00)");
}

}  // namespace
}  // namespace atrest::bench
