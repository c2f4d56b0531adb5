#include "harness/base/parse_json.h"

#include <gtest/gtest.h>

#include "harness/base/limits.h"

namespace atrest {
namespace {

std::string ErrorOf(std::string_view bytes) { return ParseJsonFile("f", bytes).status().message(); }

TEST(ParseJsonTest, AMemberMayNotBeNamedTwice) {
  EXPECT_EQ(ErrorOf("{\"a\": 1, \"a\": 2}"), "f: member \"a\" is given twice");
  EXPECT_EQ(ErrorOf(R"([{"b": "\":\\", "a": {}, "\u0061": 2}])"), "f: member \"a\" is given twice");
  EXPECT_EQ(ErrorOf(R"({"b": [{"b": 1}, {"c": {"d": 1, "d": 2}}]})"),
            "f: member \"d\" is given twice");
}

TEST(ParseJsonTest, AZeroByteDoesNotEndTheText) {
  EXPECT_EQ(ErrorOf(std::string("[1]\0[2]", 7)), "f: it has a zero byte; save it as UTF-8");
}

TEST(ParseJsonTest, AnErrorQuotesNothing) {
  for (const char* text : {R"({"password": "secret)", R"({"password": "secret\q"})"}) {
    EXPECT_TRUE(ErrorOf(text).starts_with("f: line 1, column ")) << ErrorOf(text);
    EXPECT_EQ(ErrorOf(text).find("secret"), std::string::npos) << ErrorOf(text);
  }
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
  EXPECT_TRUE(ParseJsonMessage(nested(limits::kJsonLevels)).ok());
  EXPECT_TRUE(ParseJsonMessage(R"(["\")" + std::string(1000, '[') + R"("])").ok());
  EXPECT_FALSE(ParseJsonMessage(R"(["\\",)" + nested(1000) + "]").ok());
  for (const size_t levels : {size_t{limits::kJsonLevels} + 2, size_t{1'000'000}}) {
    EXPECT_EQ(ParseJsonMessage(nested(levels)).status().message(),
              "it is nested more than 100 levels deep");
    EXPECT_EQ(ErrorOf(nested(levels)), "f: it is nested more than 100 levels deep");
  }
}

}  // namespace
}  // namespace atrest
