#include "harness/conformance/oracles/model/log_wording.h"

#include <gtest/gtest.h>

namespace atrest::oracle {
namespace {

TEST(LogWordingTest, OneErrorInOtherWordsIsOneDifference) {
  const std::string difference = WordingDifference("Error looking up message foo:1 (no such key)",
                                                   "Message foo:1 cannot be opened: no such key");
  EXPECT_EQ(difference, "message cannot be opened instead of error looking up message");
  EXPECT_EQ(WordingDifference("Error looking up message b.2:9 (expected size to be 56, got 57)",
                              "Message b.2:9 cannot be opened: expected size to be 56, got 57"),
            difference);
  EXPECT_NE(WordingDifference("Error looking up message foo:1 (no such key)",
                              "No message for foo:1: no such key"),
            difference);
}

TEST(LogWordingTest, AnotherErrorIsADifferenceOfItsOwn) {
  const std::string expected = "Error looking up message foo:1 (bad tag)";
  EXPECT_NE(WordingDifference(expected, "Error looking up message foo:1 (bad sum)"),
            WordingDifference(expected, "Error looking up message foo:1 (cut off)"));
  EXPECT_EQ(WordingDifference(expected, expected), "");
}

}  // namespace
}  // namespace atrest::oracle
