// What traces show of payloads.
#include "harness/conformance/oracles/trace.h"

#include <gtest/gtest.h>

namespace atrest::judge {
namespace {

std::string ShownAs(const std::string& payload) {
  verdict::Read read;
  verdict::Delivery delivery;
  delivery.sequence = 1;
  delivery.payload = payload;
  read.deliveries.push_back(delivery);
  verdict::Observation seen;
  seen.outcome = read;
  return Summarise(seen);
}

TEST(TraceTest, TextOfAnyLanguageIsText) {
  EXPECT_EQ(ShownAs("caf\u00e9 au lait"), "1 \"caf\u00e9 au lait\"");
}

TEST(TraceTest, LongTextIsCutBetweenCharacters) {
  // The last of forty bytes would be the first half of a character.
  const std::string start(39, 'a');
  EXPECT_EQ(ShownAs(start + "\u00e9\u00e9"), "1 \"" + start + "\"... (43 bytes)");
}

TEST(TraceTest, WhatIsNoTextIsShownAsBytes) {
  EXPECT_EQ(ShownAs("\x01"
                    "a"),
            "1 hex 0161");
  EXPECT_EQ(ShownAs("\xff"), "1 hex ff");
  const std::string halves(50, '\x80');
  EXPECT_TRUE(ShownAs(halves).starts_with("1 hex 8080"));
  EXPECT_EQ(ShownAs(""), "1 an empty payload");
}

}  // namespace
}  // namespace atrest::judge
