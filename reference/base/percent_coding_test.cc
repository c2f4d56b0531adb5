#include "reference/base/percent_coding.h"

#include <gtest/gtest.h>

namespace atrest {
namespace {

TEST(PercentCodingTest, EveryByteSurvivesARoundTrip) {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  EXPECT_EQ(PercentDecoded(PercentEncoded(all)), all);
  EXPECT_EQ(PercentEncoded("a/b c\xC3\xA9", "/"), "a/b%20c%C3%A9");
}

TEST(PercentCodingTest, OnlyEscapesAreDecoded) {
  EXPECT_EQ(PercentDecoded("p@ss+w%6f%72d"), "p@ss+word");
  EXPECT_EQ(PercentDecoded("a+b%2B", true), "a b+");
  for (const char* broken : {"%", "a%4", "%4g", "100%%", "%41%"})
    EXPECT_EQ(PercentDecoded(broken), std::nullopt) << broken;
}

}  // namespace
}  // namespace atrest
