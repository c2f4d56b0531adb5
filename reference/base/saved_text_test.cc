#include "reference/base/saved_text.h"

#include <gtest/gtest.h>


namespace atrest {
namespace {

using std::string_literals::operator""s;

std::string Read(const std::string& bytes) {
  const auto text = SavedText(bytes);
  return text.ok() ? text.value() : "error: " + text.status().message();
}

TEST(SavedTextTest, LineEndsAndMarksDoNotMatter) {
  EXPECT_EQ(Read("a\nb\n"), "a\nb\n");
  EXPECT_EQ(Read("a\r\nb\r\n"), "a\nb\n");
  EXPECT_EQ(Read("a\rb\r"), "a\nb\n");
  EXPECT_EQ(Read("a\r\r\nb"), "a\n\nb");
  EXPECT_EQ(Read("\xEF\xBB\xBF"
                 "a\r\nb"),
            "a\nb");
  EXPECT_EQ(Read(""), "");
  EXPECT_EQ(Read("\xEF\xBB\xBF"), "");
}

TEST(SavedTextTest, Utf16OfEitherOrderIsRead) {
  EXPECT_EQ(Read("\xFF\xFE"
                 "a\0\r\0\n\0\xE9\0"s),
            "a\n\xC3\xA9");
  EXPECT_EQ(Read("\xFE\xFF\0a\0\r\0\n\0\xE9"s), "a\n\xC3\xA9");
  EXPECT_EQ(Read("\xFE\xFF\xD8\x3D\xDD\x11\x20\xAC"s), "\xF0\x9F\x94\x91\xE2\x82\xAC");
  EXPECT_EQ(Read("\xFF\xFE"), "");
}

TEST(SavedTextTest, HalfACharacterIsAnErrorThatNamesTheEncoding) {
  for (const std::string& bytes :
       {"\xFF\xFE"
        "a"s,
        "\xFE\xFF\xD8\x3D"s, "\xFE\xFF\xDD\x11\0a"s, "\xFE\xFF\xD8\x3D\0a"s})
    EXPECT_EQ(Read(bytes), "error: UTF-16 text with half a character");
}

TEST(SavedTextTest, OtherBytesStayAsTheyAre) {
  EXPECT_EQ(Read("caf\xE9\n"), "caf\xE9\n");
  EXPECT_EQ(Read("\0a\0b"s), "\0a\0b"s);
}

}  // namespace
}  // namespace atrest
