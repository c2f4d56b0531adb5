#include "harness/base/text.h"

#include <gtest/gtest.h>

#include <set>
#include <vector>

namespace atrest {
namespace {

TEST(BaseTextTest, JoinSeparatesEmptyWordsToo) {
  EXPECT_EQ(Join(std::set<std::string>{"b", "a"}), "a, b");
  EXPECT_EQ(Join(std::vector<std::string>{"", "a", ""}, "/"), "/a/");
  EXPECT_EQ(Join(std::vector<std::string>{}), "");
}

TEST(BaseTextTest, OnlyOneIsSingular) {
  EXPECT_EQ(Counted(0, "file"), "0 files");
  EXPECT_EQ(Counted(1, "entry", "entries"), "1 entry");
  EXPECT_EQ(Counted(2, "entry", "entries"), "2 entries");
}

}  // namespace
}  // namespace atrest
