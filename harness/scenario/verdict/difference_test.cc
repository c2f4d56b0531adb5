#include "harness/scenario/verdict/difference.h"

#include <gtest/gtest.h>

namespace atrest::verdict {
namespace {

std::string Lines(const std::string& expected, const std::string& seen) {
  return "step \"all\": ERR lines are expected to say " + expected + ", but say " + seen;
}

TEST(DifferenceTest, NoncesThatAreCountedOtherwise) {
  const std::string difference =
      DifferenceIn("step \"disk\": foo:1: the nonce counter 1 is expected, but it is 99");
  EXPECT_NE(difference, "");
  EXPECT_EQ(DifferenceIn("nonces (K-nonce-counter) foo/msgs.1.dat at 58: expected a nonce with the "
                         "counter 1 to 2, seen sequence 2: the counter 77"),
            difference);
  EXPECT_EQ(DifferenceIn("nonces (H-nonce-reuse) foo/msgs.1.dat at 58: expected a nonce that was "
                         "never used, seen sequence 2: 00, used before in foo/msgs.1.dat"),
            "");
}

TEST(DifferenceTest, OneErrorInOtherWords) {
  const std::string difference = DifferenceIn(Lines("Error looking up message foo:1 (no such key)",
                                                    "Message foo:1 cannot be opened: no such key"));
  EXPECT_NE(difference, "");
  EXPECT_EQ(DifferenceIn(Lines("Error looking up message b.2:9 (expected size to be 56, got 57); "
                               "Error looking up message b.2:10 (no such key)",
                               "Message b.2:9 cannot be opened: expected size to be 56, got 57")),
            difference);
  EXPECT_NE(DifferenceIn(Lines("Error looking up message foo:1 (no such key)",
                               "No message foo:1: no such key")),
            difference);
}

TEST(DifferenceTest, AnotherErrorIsADifferenceOfItsOwn) {
  EXPECT_NE(DifferenceIn(Lines("Error looking up message foo:1 (bad tag)",
                               "Error looking up message foo:1 (bad sum)")),
            DifferenceIn(Lines("Error looking up message foo:1 (bad tag)",
                               "Error looking up message foo:1 (cut off)")));
  EXPECT_EQ(DifferenceIn(Lines("nothing", "nothing")), "");
  EXPECT_EQ(DifferenceIn("foo:1 was published with encryption on, but is not sealed"), "");
}

}  // namespace
}  // namespace atrest::verdict
