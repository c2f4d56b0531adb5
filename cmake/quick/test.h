// The precompiled header for unit tests. It follows base.h or harness.h.
#pragma once

#define GTEST_HAS_PTHREAD 1  // Its CMake package defines this for the tests themselves.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace atrest::precompiled {

template <typename T>
void UseAssertionsOn(T seen, T expected) {
  Use(*rc::gen::arbitrary<T>());
  EXPECT_EQ(seen, expected);
  EXPECT_NE(seen, expected);
  EXPECT_THAT(seen, expected);
  RC_ASSERT(seen == expected);
}

template <typename... T>
void UseAssertions() {
  (UseAssertionsOn(T(), T()), ...);
}

inline void UseFrameworks(const std::string& text, const std::vector<std::string>& texts) {
  UseAssertions<bool, int, uint8_t, uint32_t, uint64_t, int64_t, std::string, Bytes,
                std::vector<std::string>, std::vector<uint64_t>>();
  Use(*rc::gen::inRange(0, 1), *rc::gen::inRange<size_t>(0, 1));
  EXPECT_THAT(text, ::testing::HasSubstr(""));
  EXPECT_THAT(text, ::testing::Not(::testing::HasSubstr("")));
  EXPECT_THAT(texts, ::testing::IsEmpty());
  EXPECT_THAT(texts, ::testing::ElementsAre("", text));
}

}  // namespace atrest::precompiled
