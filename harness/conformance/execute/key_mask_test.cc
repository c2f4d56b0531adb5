#include "harness/conformance/execute/key_mask.h"

#include <gtest/gtest.h>

namespace atrest::runner {
namespace {

std::string HiddenAfterRefusal(const std::string& refusal, std::string text,
                               bool hides_short_keys = false) {
  KeyMask mask({{"K", "long-key-1"}, {"L", "long-key-12\n"}, {"S", "right"}}, hides_short_keys);
  verdict::Observation seen{verdict::Started{false, refusal}, {}};
  seen.derived_keys = {"\x01\x02\x03\x04\x05\x06\x07\xff"};
  mask.Observe({seen});
  mask.Hide(text);
  return text;
}

TEST(KeyMaskTest, HidesEachSpellingOfAQuotedKey) {
  for (const char* spelling : {"long-key-1", "6c6f6e672d6b65792d31", "6C6F6E672D6B65792D31",
                               "bG9uZy1rZXktMQ", "108 111 110 103 45 107 101 121 45 49"}) {
    const std::string refusal = std::string("bad key [") + spelling + "]";
    EXPECT_EQ(HiddenAfterRefusal(refusal, "refused: " + refusal), "refused: bad key [<K>]");
  }
  EXPECT_EQ(HiddenAfterRefusal("01020304050607ff", "01020304050607ff"), "<a derived key>");
}

TEST(KeyMaskTest, LeavesNoPartOfAKeyThatBeginsWithAnother) {
  EXPECT_EQ(HiddenAfterRefusal("bad key long-key-12", "bad key long-key-12"), "bad key <L>");
}

TEST(KeyMaskTest, HidesAShortKeyOnlyInTheWordsOfTheTarget) {
  const std::string refusal = "right is wrong, outright";
  const std::string text = "the right key is refused: " + refusal;
  EXPECT_EQ(HiddenAfterRefusal(refusal, text, /*hides_short_keys=*/true),
            "the right key is refused: <S> is wrong, outright");
  EXPECT_EQ(HiddenAfterRefusal(refusal, text), text);
}

}  // namespace
}  // namespace atrest::runner
