#include "harness/tools/rehearse/message_list.h"

#include <gtest/gtest.h>

#include <iterator>
#include <map>
#include <memory>

namespace atrest::rehearse {
namespace {

TEST(MessageListTest, SortsAnyOrderAndKeepsTheLastOfASequence) {
  for (const uint64_t count : {0u, 1u, 127u, 128u, 129u, 256u, 3000u}) {
    MessageListBuilder builder(std::make_shared<Spool>());
    std::map<uint64_t, uint64_t> expected;
    for (uint64_t i = 1; i <= count; ++i) {
      const uint64_t sequence = i < 300 ? 2 * i : i * i * 7 % 1999 + 1;
      builder.Add(Message{sequence, i});
      expected[sequence] = i;
    }
    const MessageList list = builder.Finish();
    ASSERT_EQ(list.size(), expected.size());
    auto message = list.From();
    for (const auto& [sequence, digest] : expected) {
      ASSERT_EQ(message->sequence, sequence);
      ASSERT_EQ(message->digest, digest);
      message.Next();
    }
    EXPECT_TRUE(message.done());
    for (uint64_t after = 0; after < 2100; after += 64) {
      const auto within =
          std::distance(expected.upper_bound(after), expected.upper_bound(after + 256));
      EXPECT_EQ(list.CountWithin(after, after + 256), static_cast<uint64_t>(within)) << after;
    }
    EXPECT_TRUE(list.status().ok());
  }
}

TEST(MessageListTest, ADigestCoversEachPartOfAMessage) {
  EXPECT_NE(DigestOf("a", "b", "c"), DigestOf("x", "b", "c"));
  EXPECT_NE(DigestOf("a", "b", "c"), DigestOf("a", "x", "c"));
  EXPECT_NE(DigestOf("a", "b", "c"), DigestOf("a", "b", "x"));
  EXPECT_NE(DigestOf("a", "bc", ""), DigestOf("a", "b", "c"));
  EXPECT_EQ(DigestOf("caf\xe9", "", ""), DigestOf("caf\xef\xbf\xbd", "", ""));
}

}  // namespace
}  // namespace atrest::rehearse
