#include "reference/server/round_parts.h"

#include <gtest/gtest.h>

#include <vector>

namespace atrest::server {
namespace {

constexpr size_t kLeast = RoundParts::kMessagesMin;

// The last is the round itself.
std::vector<size_t> CutOf(const RoundParts& parts, size_t waiting) {
  std::vector<size_t> sizes;
  while (parts.Next(waiting) > 0) {
    sizes.push_back(parts.Next(waiting));
    waiting -= sizes.back();
  }
  sizes.push_back(waiting);
  return sizes;
}

TEST(RoundPartsTest, PartsAreAlikeAndNoneIsSmall) {
  EXPECT_EQ(CutOf({}, 0), std::vector<size_t>{0});
  EXPECT_EQ(CutOf({}, 2 * kLeast - 1), std::vector{2 * kLeast - 1});
  EXPECT_EQ(CutOf({}, 2 * kLeast), (std::vector{kLeast, kLeast}));
  EXPECT_EQ(CutOf({}, 3 * kLeast + 31), (std::vector{kLeast + 10, kLeast + 10, kLeast + 11}));
}

TEST(RoundPartsTest, ASlowSyncMakesThemLargerForAWhile) {
  RoundParts parts;
  parts.Synced(10'000 * RoundParts::kSyncNsPerMessage);
  EXPECT_EQ(parts.Next(19'999), 0U);
  EXPECT_EQ(parts.Next(20'000), 10'000U);
  parts.Synced(0);
  EXPECT_EQ(parts.Next(10'000), 0U);
  for (int round = 0; round < 100; ++round) parts.Synced(0);
  EXPECT_EQ(parts.Next(2 * kLeast), kLeast);
}

}  // namespace
}  // namespace atrest::server
