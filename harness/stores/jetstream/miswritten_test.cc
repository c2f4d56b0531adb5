#include "harness/stores/jetstream/miswritten.h"

#include <gtest/gtest.h>

#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/testing/made_stream.h"
#include "harness/stores/jetstream/testing/plain_s2.h"

namespace atrest::stores::jetstream {
namespace {

class MiswrittenTest : public testing::TestWithParam<Cipher> {
 protected:
  static Bytes Records(uint64_t first, uint64_t last, uint64_t block = 1) {
    MadeStream stream;
    stream.Publish(block, first, last);
    return stream.Block(block);
  }

  static Bytes Joined(Bytes first, ByteView second) {
    Append(first, second);
    return first;
  }

  static Bytes Packed(ByteView bytes, size_t chunk_bytes = 100) {
    return Joined(PlainS2(bytes.first(bytes.size() - 8), chunk_bytes), bytes.last(8));
  }

  static Bytes WithHeader(ByteView bytes, size_t chunk_bytes = 100) {
    Bytes header = ToBytes("cmp\x01");
    MadeStream::PutNumbers(header, {bytes.size()});
    return Joined(header, Packed(bytes, chunk_bytes));
  }

  Bytes Encrypted(Bytes bytes, uint64_t offset = 0) const {
    Decrypt(seed_, offset, bytes);
    return bytes;
  }

  // The sequences of the intact records.
  std::string Read(const Bytes& stored, bool is_plaintext = false) {
    MemoryTree tree;
    tree.Put("1.blk", stored);
    const TreeEntry entry = tree.List().value().at(0);
    EXPECT_EQ(IsPlaintextBlock(tree, entry, "S", 1), is_plaintext);
    BlockFile file(tree, entry, {"S", 1, &seed_}, is_plaintext);
    BlockWalk walk(file.records(), "S", 1);
    Sequences found;
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    is_damaged_ = !file.trouble().why.empty();
    while (walk.Next(message, unread)) {
      const bool is_intact = message && message->is_right;
      if (is_intact) found.Add(message->sequence);
      is_damaged_ = is_damaged_ || !is_intact;
    }
    form_ = file.form();
    has_plaintext_tail_ = file.has_plaintext_tail();
    return Shown(found);
  }

  const Seed seed_{GetParam(), Secret(Bytes(32, 7)), Bytes(NonceSize(GetParam()), 9)};
  BlockForm form_ = BlockForm::kRegular;
  bool is_damaged_ = false;
  bool has_plaintext_tail_ = false;
};

TEST_P(MiswrittenTest, RegularFormsStayRegular) {
  for (const Bytes& block : {Records(1, 9), WithHeader(Records(1, 9))}) {
    EXPECT_EQ(Read(Encrypted(block)), "1-9");
    EXPECT_EQ(form_, BlockForm::kRegular);
  }
}

TEST_P(MiswrittenTest, LayersInAnyOrderWithOrWithoutHeader) {
  const Bytes records = Records(1, 9);
  for (const Bytes& stored :
       {Packed(Encrypted(records)), WithHeader(Encrypted(records)), Encrypted(Packed(records))}) {
    EXPECT_EQ(Read(stored), "1-9");
    EXPECT_EQ(form_, BlockForm::kWrongLayers);
    EXPECT_FALSE(is_damaged_);
  }
  EXPECT_EQ(Read(Packed(records), true), "1-9");
  EXPECT_EQ(form_, BlockForm::kWrongLayers);
}

TEST_P(MiswrittenTest, OnlyRecordsWithTheRightChecksumCount) {
  EXPECT_EQ(Read(Packed(Encrypted(Records(1, 9, 2)))), "");
  EXPECT_EQ(Read(Joined(Encrypted(Records(1, 2)), Encrypted(Records(3, 4, 2), 500))), "1-2");
  EXPECT_EQ(form_, BlockForm::kRegular);
  Bytes flipped = Packed(Encrypted(Records(1, 9)), 1000);
  flipped[18 + 4 * MadeStream::kRecordBytes + 24] ^= 1;
  EXPECT_EQ(Read(flipped), "1-4,6-9");
  EXPECT_TRUE(is_damaged_);
}

TEST_P(MiswrittenTest, EveryCutKeepsOnlyWholeRecords) {
  const Bytes whole = Packed(Encrypted(Records(1, 3)), 1000);
  for (size_t size = 30; size < whole.size(); ++size) {
    const size_t count = (size - 18) / MadeStream::kRecordBytes;
    const std::string expected = count == 0 ? "" : count == 1 ? "1" : "1-2";
    EXPECT_EQ(Read(Bytes(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(size))),
              expected);
    EXPECT_TRUE(is_damaged_) << size;
  }
}

TEST_P(MiswrittenTest, RecordsBehindCompressedData) {
  const Bytes compressed = Encrypted(WithHeader(Records(1, 9)));
  for (const size_t hole : {size_t{0}, size_t{777}}) {
    const Bytes tail = Joined(Bytes(hole), Encrypted(Records(10, 11), compressed.size()));
    EXPECT_EQ(Read(Joined(compressed, tail)), "1-11");
    EXPECT_EQ(form_, BlockForm::kAppended);
    EXPECT_FALSE(is_damaged_);
  }
  EXPECT_EQ(Read(Joined(compressed, Bytes(50, 1))), "1-9");
  EXPECT_TRUE(is_damaged_);
}

TEST_P(MiswrittenTest, RecordsOverTheEndOfCompressedData) {
  const Bytes records = Records(1, 9);
  Bytes stored = Encrypted(WithHeader(records, 1000));
  const Bytes tail = Encrypted(Records(10, 11), stored.size());
  stored.resize(records.size());
  EXPECT_EQ(Read(Joined(stored, tail)), "1-8,10-11");
  EXPECT_TRUE(is_damaged_);
}

TEST_P(MiswrittenTest, RecordsUnderAnotherPartOfTheKeystream) {
  EXPECT_EQ(Read(Encrypted(Records(1, 2), 12'345)), "1-2");
  EXPECT_EQ(form_, BlockForm::kWrongKeystream);
  EXPECT_EQ(Read(Joined(Records(1, 2), Encrypted(Records(3, 4))), true), "1-4");
  EXPECT_FALSE(has_plaintext_tail_);
  EXPECT_EQ(Read(Joined(Encrypted(Records(1, 2)), Records(3, 4))), "1-4");
  EXPECT_TRUE(has_plaintext_tail_);
}

TEST_P(MiswrittenTest, ReadingGoesOnAfterAnOverwrittenChunkHeader) {
  Bytes stored = WithHeader(Records(1, 8), 4 * MadeStream::kRecordBytes);
  std::fill_n(stored.begin() + 16, 20, uint8_t{0x55});
  EXPECT_EQ(Read(stored, true), "2-8");
  EXPECT_TRUE(is_damaged_);
}

INSTANTIATE_TEST_SUITE_P(Ciphers, MiswrittenTest, testing::Values(Cipher::kAes, Cipher::kChaCha));

}  // namespace
}  // namespace atrest::stores::jetstream
