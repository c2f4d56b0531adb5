#include "harness/base/parse_json.h"

#include <gtest/gtest.h>

namespace atrest {
namespace {

std::string ErrorOf(std::string_view bytes) { return ParseJsonFile("f", bytes).status().message(); }

TEST(ParseJsonTest, TheUsualMistakesAreNamedWithTheirPlace) {
  EXPECT_EQ(ErrorOf("{\"a\": 1,\n \"b\": [1, 2,],\n}"),
            "f: line 2, column 13: a comma before the closing ] is one too many");
  EXPECT_EQ(ErrorOf("{\"a\": 1,\r\n}"),
            "f: line 2, column 1: a comma before the closing } is one too many");
  EXPECT_EQ(ErrorOf("{\n  // what it is\n  \"a\": 1}"),
            "f: line 2, column 3: JSON has no comments");
  EXPECT_EQ(ErrorOf("{'a': 1}"),
            "f: line 1, column 2: a text stands in double quotes, \"like this\"");
  EXPECT_EQ(ErrorOf("{\"a\": [1, 2"),
            "f: line 1, column 12: the text ends too early; is a bracket or a quote not closed?");
  EXPECT_EQ(ErrorOf("{\"a\": 1, \"a\": 2}"), "f: member \"a\" is given twice");
  EXPECT_EQ(ErrorOf(R"([{"b": "\":\\", "a": {}, "\u0061": 2}])"), "f: member \"a\" is given twice");
  EXPECT_EQ(ErrorOf(" \n"), "f: line 2, column 1: the file is empty");
  EXPECT_EQ(ErrorOf("{\"a\": \"\xC3\xBC\", \"b\": \"\xFC\"}"),
            "f: line 1, column 18: a byte that is no UTF-8; save the file as UTF-8");
}

TEST(ParseJsonTest, WhatTheLibrarySaysComesWithoutItsName) {
  const std::string error = ErrorOf("{\"a\" 1}");
  EXPECT_TRUE(error.starts_with("f: line 1, column 6: ")) << error;
  EXPECT_EQ(error.find("json.exception"), std::string::npos) << error;
}

TEST(ParseJsonTest, IsReadAsEditorsSaveIt) {
  const std::string utf16("\xFF\xFE{\0}\0", 6);
  const auto parsed = ParseJsonFile("f", utf16);
  ASSERT_TRUE(parsed.ok()) << parsed.status().message();
  EXPECT_TRUE(parsed.value().is_object());
  EXPECT_TRUE(ParseJsonFile("f", "\xEF\xBB\xBF[1,\r\n2]").ok());
}

TEST(ParseJsonTest, NestingHasABound) {
  const auto nested = [](size_t levels) {
    return std::string(levels, '[') + std::string(levels, ']');
  };
  EXPECT_TRUE(ParseJsonMessage(nested(kNestingMax)).ok());
  EXPECT_TRUE(ParseJsonMessage(R"(["\")" + std::string(1000, '[') + R"("])").ok());
  EXPECT_FALSE(ParseJsonMessage(R"(["\\",)" + nested(1000) + "]").ok());
  for (const size_t levels : {size_t{kNestingMax} + 2, size_t{1'000'000}}) {
    EXPECT_EQ(ParseJsonMessage(nested(levels)).status().message(),
              "it is nested more than 100 levels deep");
    EXPECT_EQ(ErrorOf(nested(levels)), "f: it is nested more than 100 levels deep");
  }
}

}  // namespace
}  // namespace atrest
