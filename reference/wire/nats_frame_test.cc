#include "reference/wire/nats_frame.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::wire {
namespace {

TEST(WordLengthTest, EndsAtTheFirstBlankOrControlCharacterAnywhere) {
  for (const char filler : {'!', '\x80', '\xA0', '\xFF'}) {
    for (size_t at = 0; at < 20; ++at) {
      for (int byte = 0; byte < 256; ++byte) {
        std::string text(20, filler);
        text[at] = static_cast<char>(byte);
        ASSERT_EQ(WordLength(text), byte <= ' ' ? at : text.size()) << byte << " at " << at;
      }
    }
  }
}

TEST(NatsFrameTest, IsWholeAndWithinItsLimitOrNothing) {
  const std::string_view text = "MSG a.b 7 back 02\r\nhi\r\nPING";
  const auto frame = ParseWholeFrame("MSG ", text, 15).value();
  EXPECT_EQ(frame.names, (std::array<std::string_view, 3>{"a.b", "7", "back"}));
  EXPECT_EQ(frame.size_text, "02");
  EXPECT_EQ(AsText(frame.payload), "hi");
  EXPECT_EQ(text.substr(frame.size), "PING");
  EXPECT_FALSE(ParseWholeFrame("MSG ", text, 14));
  for (size_t size = 0; size < frame.size; ++size)
    EXPECT_FALSE(ParseWholeFrame("MSG ", text.substr(0, size), 15)) << size;
}

TEST(NatsFrameTest, OtherFormsAreLeftToTheParsers) {
  for (const char* text : {"PUB a 0\r\n\r\n", "MSG 0\r\n\r\n", "MSG a b c d 0\r\n\r\n",
                           "MSG a  0\r\n\r\n", "MSG a\t0\r\n\r\n", "MSG a 0 \r\n\r\n",
                           "MSG a 0\n\r\n", "MSG a x\r\n\r\n", "MSG a 1\r\nab\r\n"}) {
    EXPECT_FALSE(ParseWholeFrame("MSG ", text, 100)) << text;
  }
}

}  // namespace
}  // namespace atrest::wire
