// S2 as its description has it, by hand: golden blocks have no long copies, and few kinds of
// chunks.
#include "harness/stores/jetstream/s2.h"

#include <gtest/gtest.h>

namespace atrest::stores::jetstream {
namespace {

std::string Decoded(const Bytes& block, uint64_t max = 1 << 20) {
  const auto bytes = ReadS2Block(block, max);
  return bytes ? std::string(AsText(*bytes)) : "refused";
}

TEST(S2BlockTest, LiteralsAndCopies) {
  EXPECT_EQ(Decoded({0}), "");
  EXPECT_EQ(Decoded({3, 2 << 2, 'a', 'b', 'c'}), "abc");
  EXPECT_EQ(Decoded({3, 60 << 2, 2, 'a', 'b', 'c'}), "abc");
  EXPECT_EQ(Decoded({7, 2 << 2, 'a', 'b', 'c', 0 << 2 | 1, 3}), "abcabca");
  EXPECT_EQ(Decoded({5, 2 << 2, 'a', 'b', 'c', 1 << 2 | 2, 2, 0}), "abcbc");
  EXPECT_EQ(Decoded({5, 2 << 2, 'a', 'b', 'c', 1 << 2 | 3, 2, 0, 0, 0}), "abcbc");
}

// A copy of offset 0 takes the last offset again.
TEST(S2BlockTest, RepeatedOffsets) {
  const auto repeated = [](Bytes behind, size_t length) {
    // "ab", and a copy of 4 two bytes back
    const size_t size = 6 + length;
    Bytes block;
    for (size_t left = size;; left >>= 7) {
      block.push_back(static_cast<uint8_t>(left > 0x7F ? left | 0x80 : left));
      if (left <= 0x7F) break;
    }
    Append(block, Bytes{1 << 2, 'a', 'b', 0 << 2 | 1, 2});
    Append(block, behind);
    std::string expected;
    while (expected.size() < size) expected += "ab";
    expected.resize(size);
    EXPECT_EQ(Decoded(block), expected) << length;
  };
  repeated({0 << 2 | 1, 0}, 4);
  repeated({4 << 2 | 1, 0}, 8);
  repeated({5 << 2 | 1, 0, 1}, 9);
  repeated({6 << 2 | 1, 0, 1, 1}, 260 + 257);
  repeated({7 << 2 | 1, 0, 1, 0, 1}, 65540 + 65537);
}

// Elements that are far from both ends of a block take a faster path.
TEST(S2BlockTest, CopiesOfEveryShortLengthAndOffsetInALongBlock) {
  constexpr uint8_t kBefore = 20;
  constexpr uint8_t kAfter = 90;
  const auto check = [](const Bytes& copy, size_t offset, size_t length) {
    // The copy is followed by a repetition of 4 bytes.
    const size_t size = kBefore + length + 4 + kAfter;
    Bytes block = {static_cast<uint8_t>(size | 0x80), static_cast<uint8_t>(size >> 7)};
    std::string expected;
    const auto add_literals = [&](size_t count) {
      for (size_t i = 0; i < count; ++i) {
        expected += static_cast<char>('0' + i);
        Append(block, Bytes{0, static_cast<uint8_t>(expected.back())});
      }
    };
    add_literals(kBefore);
    Append(block, copy);
    Append(block, Bytes{1, 0});
    for (size_t i = 0; i < length + 4 && offset <= kBefore; ++i)
      expected += expected[expected.size() - offset];
    add_literals(kAfter);
    EXPECT_EQ(Decoded(block), offset <= kBefore ? expected : "refused") << offset << " " << length;
  };
  for (uint8_t offset = 1; offset <= kBefore + 1; ++offset) {
    for (size_t length = 1; length <= 64; ++length) {
      const size_t tag = (length - 1) << 2;
      check({static_cast<uint8_t>(tag | 2), offset, 0}, offset, length);
      check({static_cast<uint8_t>(tag | 3), offset, 0, 0, 0}, offset, length);
      if (length >= 4 && length <= 11)
        check({static_cast<uint8_t>((length - 4) << 2 | 1), offset}, offset, length);
    }
  }
}

TEST(S2BlockTest, WhatIsNoBlockIsRefused) {
  EXPECT_EQ(Decoded({}), "refused");
  EXPECT_EQ(Decoded({4, 2 << 2, 'a', 'b', 'c'}), "refused");     // too little
  EXPECT_EQ(Decoded({2, 2 << 2, 'a', 'b', 'c'}), "refused");     // too much
  EXPECT_EQ(Decoded({5, 2 << 2, 'a'}), "refused");               // cut
  EXPECT_EQ(Decoded({4, 0 << 2 | 1, 0}), "refused");             // nothing to repeat
  EXPECT_EQ(Decoded({5, 0, 'a', 0 << 2 | 1, 2}), "refused");     // before the beginning
  EXPECT_EQ(Decoded({3, 2 << 2, 'a', 'b', 'c'}, 2), "refused");  // more than allowed
  EXPECT_EQ(Decoded({0xFF, 0xFF, 0xFF, 0xFF, 0x0F, 0, 'a'}), "refused");
}

TEST(S2StreamTest, ChunksThatAreNoDataArePassedOver) {
  const Bytes begin = {0xFF, 6, 0, 0, 'S', '2', 's', 'T', 'w', 'O'};
  Bytes stream = begin;
  Append(stream, Bytes{0x80, 2, 0, 0, 1, 2});
  EXPECT_TRUE(BeginsS2Stream(stream));
  EXPECT_EQ(ReadS2Stream(stream, 100).why, "");
  Append(stream, Bytes{1, 5, 0, 0, 0, 0, 0, 0, 'a'});
  const S2Stream wrong = ReadS2Stream(stream, 100);
  EXPECT_EQ(wrong.why, "the checksum of a chunk is wrong");
  EXPECT_EQ(wrong.at, 16U);
  EXPECT_EQ(wrong.bytes, Bytes(1));
  EXPECT_NE(ReadS2Stream({Bytes{2, 0, 0, 0}}, 100).why, "");
  EXPECT_NE(ReadS2Stream({Bytes{0x80, 9, 0, 0}}, 100).why, "");
}

}  // namespace
}  // namespace atrest::stores::jetstream
