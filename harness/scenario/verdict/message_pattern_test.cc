#include "harness/scenario/verdict/message_pattern.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::verdict {
namespace {

TEST(MessagePatternTest, HidesNamesAndNumbersButKeepsTheKindOfFile) {
  EXPECT_EQ(MessagePattern("nonces (H-js-keystream) jetstream/$G/streams/ORDERS/msgs/12.blk at 40"),
            "nonces (H-js-keystream) */streams/*/msgs/*.blk at *");
  EXPECT_EQ(MessagePattern("a/jetstream/ACC/streams/S/obs/billing/meta.key: opens with key K2, no"),
            "*/streams/*/obs/*/meta.key: opens with key *, no");
  EXPECT_EQ(MessagePattern("b/jetstream/$SYS/_js_/S-R3F-*/snapshots"), "*/_js_/S-*/snapshots");
  EXPECT_EQ(MessagePattern("b/jetstream/$SYS/_js_/_meta_/snapshots"), "*/_js_/_meta_/snapshots");
  EXPECT_EQ(MessagePattern("canary (D-01) foo/msgs.1.dat at 4"), "canary (D-01) */msgs.*.dat at *");
  EXPECT_EQ(MessagePattern("node b: step \"a/b 1\": the stream ORDERS is lost"),
            "node *: step \"*\": the stream * is lost");
}

TEST(MessagePatternTest, KeepsWhatTellsDefectsApart) {
  for (const std::string message :
       {"expected a key for AES, seen one for CHACHA", "a key file that opens", "stream not found",
        "two  spaces ", "an open \" quote", ""})
    EXPECT_EQ(MessagePattern(message), message);
}

}  // namespace
}  // namespace atrest::verdict
