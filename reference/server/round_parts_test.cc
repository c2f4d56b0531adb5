#include "reference/server/round_parts.h"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

namespace atrest::server {
namespace {

constexpr size_t kLeast = kPartMessagesMin;

// The last is the round itself.
std::vector<size_t> CutOf(size_t waiting) {
  std::vector<size_t> sizes;
  while (NextPart(waiting) > 0) {
    sizes.push_back(NextPart(waiting));
    waiting -= sizes.back();
  }
  sizes.push_back(waiting);
  return sizes;
}

TEST(RoundPartsTest, PartsAreAlikeAndNoneIsSmall) {
  EXPECT_EQ(CutOf(0), std::vector<size_t>{0});
  EXPECT_EQ(CutOf(2 * kLeast - 1), std::vector{2 * kLeast - 1});
  EXPECT_EQ(CutOf(2 * kLeast), (std::vector{kLeast, kLeast}));
  EXPECT_EQ(CutOf(3 * kLeast + 31), (std::vector{kLeast + 10, kLeast + 10, kLeast + 11}));
}

TEST(RoundPartsTest, OnlyTmpfsCountsAsMemory) {
  EXPECT_FALSE(IsInMemory("/proc"));
  EXPECT_FALSE(IsInMemory("/dev/shm/no such directory"));
  std::ifstream mounts("/proc/mounts");
  for (std::string device, path, type, rest; mounts >> device >> path >> type;) {
    if (path == "/dev/shm") {
      EXPECT_EQ(IsInMemory(path), type == "tmpfs");
    }
    std::getline(mounts, rest);
  }
}

}  // namespace
}  // namespace atrest::server
