#include "harness/conformance/fuzz/compare/blame.h"

#include <gtest/gtest.h>

namespace atrest::compare {
namespace {

TEST(BlameTest, ADifferenceIsWeighedByWhoIsWrongAndHowAlikeTheServersAre) {
  using enum Weight;
  const Blame right;
  const Blame known{"acked and lost", {"js-21"}};
  const Blame wrong{.finding = "acked and lost", .is_on_record = false};
  const Kinship fork{.has_baseline = true};
  const Kinship upgrade{.has_baseline = true, .is_same_release = false};
  const Kinship other_blocks{.has_baseline = true, .has_same_blocks = false};
  const Kinship releases{.is_same_release = false};
  EXPECT_EQ(WeightOf({right, right}, fork), kCounts);
  EXPECT_EQ(WeightOf({known, right}, fork), kImprovement);
  EXPECT_EQ(WeightOf({known, wrong}, fork), kCounts);
  EXPECT_EQ(WeightOf({known, {.is_decided = false}}, fork), kCounts);
  EXPECT_EQ(WeightOf({wrong, {.finding = "panic", .has_new_panic = true}}, upgrade), kCounts);
  EXPECT_EQ(WeightOf({known, right}, {}), kCounts);
  EXPECT_EQ(WeightOf({right, right}, upgrade), kNotice);
  EXPECT_EQ(WeightOf({right, known}, upgrade), kCounts);
  EXPECT_EQ(WeightOf({known, wrong}, upgrade), kCounts);
  EXPECT_EQ(WeightOf({right, known}, other_blocks), kNotice);
  EXPECT_EQ(WeightOf({right, wrong}, other_blocks), kCounts);
  EXPECT_EQ(WeightOf({right, known}, releases), kNotice);
  EXPECT_EQ(WeightOf({wrong, right}, releases), kCounts);
}

}  // namespace
}  // namespace atrest::compare
