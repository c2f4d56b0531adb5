#include "reference/base/appender.h"

#include <gtest/gtest.h>

#include "reference/base/random.h"

namespace atrest {
namespace {

TEST(AppenderTest, PiecesOfAnySizeComeInOrder) {
  Random random(1);
  Bytes expected = {7};
  Bytes appended = expected;
  {
    Appender appender(appended);
    for (int i = 0; i < 2'000; ++i) {
      Bytes piece(random.Below(i % 7 == 0 ? 2 * Appender::kGatheredMax : 40));
      random.Fill(piece);
      const uint64_t number = i == 0 ? UINT64_MAX : random.Next() >> random.Below(64);
      appender.Put(piece);
      appender.PutDecimal(number);
      Append(expected, piece);
      Append(expected, AsBytes(std::to_string(number)));
      ASSERT_EQ(appender.size(), expected.size());
    }
  }
  EXPECT_TRUE(appended == expected);
}

}  // namespace
}  // namespace atrest
