#include "reference/store/message_log.h"

#include <gmock/gmock.h>

#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class MessageLogTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  // Messages whose accounted size is 90 bytes.
  static constexpr size_t k90Bytes = 90 - 40 - 2 - 5 - 2 - 10;
};

// The bytes of standalone.md 1.6.
TEST_F(MessageLogTest, WritesTheExampleOfTheSpecification) {
  Open();
  clock_.Set(0x18ea25c999b32363);
  Put(1, "hi");
  ASSERT_TRUE(Messages().Flush().ok());
  EXPECT_EQ(Hex("foo/msgs.1.dat"),
            "01000000"
            "15000000"
            "6d81a0dd"
            "0801"
            "1203666f6f"
            "22026869"
            "28e3c6cccd99b989f518");
  EXPECT_EQ(Hex("foo/msgs.1.idx"),
            "01000000"
            "0100000000000000"
            "0400000000000000"
            "6323b399c925ea18"
            "15000000"
            "f1fb89f4");
}

TEST_F(MessageLogTest, AnEmptyChannelHasNoFiles) {
  Open();
  EXPECT_TRUE(Messages().Flush().ok());
  EXPECT_THAT(Names(), ElementsAre("subs.dat"));
}

TEST_F(MessageLogTest, BuffersUntilFlushed) {
  Open();
  Put(1, "a");
  Put(2, "b");
  EXPECT_EQ(Size("foo/msgs.1.dat"), 4u);
  EXPECT_EQ(Get(2), "b");
  ASSERT_TRUE(Messages().Flush().ok());
  EXPECT_EQ(Slices(), "1: 1-2");
  Put(3, "c");
  Kill();
  Open();
  EXPECT_EQ(State(), "1..2 2/120");
}

TEST_F(MessageLogTest, LargeMessagesLeaveTheMemoryBehindAReaderAndAreReadAgain) {
  const std::string payload(MessageCache::kUsedBytesMax / 4, 'p');
  Open();
  for (uint64_t i = 1; i <= 6; ++i) Put(i, payload);
  ASSERT_TRUE(Messages().Flush().ok());
  const std::weak_ptr<const Message> second = Messages().Lookup(2).value();
  for (uint64_t i = 3; i <= 5; ++i) EXPECT_TRUE(Get(i) == payload);
  EXPECT_FALSE(second.expired());
  EXPECT_TRUE(Get(6) == payload);
  EXPECT_TRUE(second.expired());
  EXPECT_TRUE(Get(2) == payload);
}

TEST_F(MessageLogTest, WhatIsFlushedIsSynced) {
  OpenWith(3);
  const Bytes data = File("foo/msgs.1.dat");
  files_.LoseUnsynced();
  EXPECT_EQ(File("foo/msgs.1.dat"), data);
  EXPECT_EQ(Slices(), "1: 1-3");
}

TEST_F(MessageLogTest, WithoutSyncOnlyAutoSyncDoes) {
  options_.sync = false;
  OpenWith(3);
  Pass(60);
  PutUpTo(4);
  files_.LoseUnsynced();
  EXPECT_EQ(Slices(), "1: 1-3");
}

TEST_F(MessageLogTest, TheBufferGrowsAndIsWrittenWhenFull) {
  Open();
  // 512 bytes hold four of these records; the fifth makes the buffer grow, after a flush with
  // index.
  for (uint64_t i = 1; i <= 5; ++i) Put(i, std::string(90, 'x'));
  EXPECT_EQ(Slices(), "1: 1-4");
  // A record larger than the largest buffer goes straight to the file.
  Put(6, std::string(3 << 20, 'x'));
  EXPECT_EQ(Slices(), "1: 1-6");
}

TEST_F(MessageLogTest, WithoutABufferAllIsWrittenThrough) {
  options_.buffer_size = 0;
  Open();
  Put(1, "a");
  Put(2, "");
  Kill();
  Open();
  EXPECT_EQ(State(), "1..2 2/117");
  EXPECT_EQ(Get(2), "");
  EXPECT_EQ(Messages().Lookup(2).value()->data, std::nullopt);
}

TEST_F(MessageLogTest, AGapIsFilledWithEmptyMessages) {
  for (const size_t ahead : {0u, 2u << 20u}) {
    Reset();
    options_.read_buffer_size = ahead;
    Open();
    const int64_t now = clock_.NowNs();
    Put(3, "a");
    Put(6, "b");
    ASSERT_TRUE(Messages().Flush().ok());
    for (int look = 0; look < 3; ++look) {
      EXPECT_EQ(State(), "3..6 4/234");
      EXPECT_EQ(Get(2), "(none)");
      EXPECT_EQ(Get(4), "");
      EXPECT_EQ(Messages().Lookup(5).value()->subject, "foo");
      EXPECT_EQ(Messages().Lookup(5).value()->timestamp_ns, now);
      EXPECT_EQ(First(), "a");
      EXPECT_EQ(Last(), "b");
      look == 0 ? Pass(2) : Open();
    }
  }
}

TEST_F(MessageLogTest, GapsAcrossAFlushAreReadBack) {
  options_.read_buffer_size = 0;
  OpenWith(1);
  for (const uint64_t sequence : {2u, 6u, 9u}) Put(sequence, std::to_string(sequence));
  ASSERT_TRUE(Messages().Flush().ok());
  for (int look = 0; look < 3; ++look) {
    std::string all;
    for (uint64_t i = 1; i <= 10; ++i) all += Get(i) + ",";
    EXPECT_EQ(all, "xxxxx,2,,,,6,,,9,(none),");
    EXPECT_EQ(State().substr(0, 6), "1..9 9");
    look == 0 ? Pass(2) : Open();
  }
}

TEST_F(MessageLogTest, SlicesByCount) {
  options_.slice_max_messages = 2;
  OpenWith(5);
  EXPECT_EQ(Slices(), "1: 1-2, 2: 3-4, 3: 5-5");
  OpenWith(6);
  EXPECT_EQ(Slices(), "1: 1-2, 2: 3-4, 3: 5-6");
  for (uint64_t i = 1; i <= 6; ++i) EXPECT_EQ(Get(i), "xxxxx");
}

TEST_F(MessageLogTest, SlicesByAgeOfTheBackgroundClock) {
  options_.slice_max_bytes = 0;
  options_.slice_max_age_ns = 2 * kSecond;
  OpenWith(1);
  clock_.Advance(3 * kSecond);
  PutUpTo(2);
  EXPECT_EQ(Slices(), "1: 1-2") << "the background task has not run";
  store_->Tick();
  PutUpTo(3);
  EXPECT_EQ(Slices(), "1: 1-2, 2: 3-3");
}

// os.ReadDir order: msgs.10 before msgs.2. The last slice by number is the one written.
TEST_F(MessageLogTest, ElevenSlicesComeBackInOrder) {
  options_.slice_max_messages = 1;
  OpenWith(11);
  Open();
  EXPECT_EQ(State(), "1..11 11/704");
  PutUpTo(12);
  EXPECT_THAT(Slices(), HasSubstr("11: 11-11, 12: 12-12"));
  for (uint64_t i = 1; i <= 12; ++i) EXPECT_EQ(Get(i), "xxxxx");
}

TEST_F(MessageLogTest, AMissingSliceIsTolerated) {
  options_.slice_max_messages = 2;
  OpenWith(6);
  Close();
  Remove("foo/msgs.2.dat");
  Remove("foo/msgs.2.idx");
  Open();
  EXPECT_THAT(Logged(), IsEmpty());
  EXPECT_EQ(State(), "1..6 4/256");
  EXPECT_EQ(Get(2), "xxxxx");
  EXPECT_EQ(Get(3), "(none)");
  EXPECT_EQ(Get(5), "xxxxx");
}

TEST_F(MessageLogTest, LimitsRemoveLogicallyAndWarnOnce) {
  limits_.all.max_messages = 3;
  limits_.all.max_bytes = 1'024'000'000;
  OpenWith(7, k90Bytes);
  EXPECT_EQ(State(), "5..7 3/270");
  EXPECT_THAT(Logged(), ElementsAre("Reached limits for store \"foo\" (msgs=3/3 bytes=270 "
                                    "B/976.56 MB), dropping old messages to make room for new "
                                    "ones"));
  EXPECT_EQ(Slices(), "1: 1-7");
  EXPECT_EQ(Get(4), "(none)");
  Open();
  EXPECT_EQ(State(), "5..7 3/270");
  EXPECT_THAT(Logged(), IsEmpty());
}

TEST_F(MessageLogTest, LargerLimitsResurrectRemovedMessages) {
  limits_.all.max_messages = 3;
  OpenWith(7);
  limits_.all.max_messages = 100;
  Open();
  EXPECT_EQ(State(), "1..7 7/448");
  EXPECT_EQ(Get(1), "xxxxx");
}

TEST_F(MessageLogTest, LimitsBeforeTheFirstFlush) {
  limits_.all.max_messages = 2;
  Open();
  for (uint64_t i = 1; i <= 4; ++i) Put(i, "a");
  EXPECT_EQ(State(), "3..4 2/120");
  EXPECT_EQ(Get(3), "a");
}

TEST_F(MessageLogTest, MessagesExpireWhileTheServerIsDown) {
  limits_.all.max_age_ns = 10 * kSecond;
  OpenWith(2);
  clock_.Advance(10 * kSecond);
  Open();
  EXPECT_EQ(State(), "3..2 0/0");
  limits_.all.max_age_ns = 0;
  Open();
  EXPECT_EQ(State(), "1..2 2/128") << "the files still hold them";
}

TEST_F(MessageLogTest, ManyMessagesExpireAtOnce) {
  options_.slice_max_messages = 1000;
  limits_.all.max_messages = 0;
  limits_.all.max_age_ns = 10 * kSecond;
  Open();
  for (uint64_t i = 1; i <= 50'000; ++i) Put(i, "");
  EXPECT_EQ(StateAfter(10), "50001..50000 0/0");
  EXPECT_EQ(Names().size(), 3u);
}

TEST_F(MessageLogTest, DamageUncheckedIsRead) {
  options_.check_crc = false;
  OpenWith(2);
  Flip("foo/msgs.1.dat", 4 + 8 + 9);
  Open();
  EXPECT_EQ(Get(1), "yxxxx");
}

TEST_F(MessageLogTest, ADamagedMessageDoesNotHideTheOneBefore) {
  OpenWith(4);
  Close();
  Flip("foo/msgs.1.dat", 4 + 2 * 32 + 8 + 9);
  Open();
  EXPECT_EQ(Get(1), "xxxxx");
  EXPECT_EQ(Get(2), "xxxxx");
  EXPECT_THAT(Get(3), HasSubstr("error: corrupted data"));
  EXPECT_EQ(Get(4), "xxxxx");
}

// The size word of a record: reading ahead goes by the index alone.
TEST_F(MessageLogTest, AWrongSizeWordIsNoticedOnlyWithoutReadingAhead) {
  OpenWith(3);
  Close();
  Flip("foo/msgs.1.dat", 4 + 32, 1);
  Open();
  EXPECT_EQ(Get(2), "xxxxx");
  options_.read_buffer_size = 0;
  Open();
  EXPECT_EQ(Get(2), "error: expected size to be 24, got 25");
}

TEST_F(MessageLogTest, FirstAndLastMessages) {
  limits_.all.max_messages = 2;
  OpenWith(3);
  EXPECT_EQ(Messages().FirstMessage().value()->sequence, 2u);
  EXPECT_EQ(Messages().LastMessage().value()->sequence, 3u);
  Open();
  EXPECT_EQ(Messages().FirstMessage().value()->sequence, 2u);
  EXPECT_EQ(Messages().LastMessage().value()->sequence, 3u);
}

// An index whose sequences leap, as old servers could leave; limits must get past the gap.
TEST_F(MessageLogTest, LimitsPassAGapWithinASlice) {
  OpenWith(4);
  Close();
  const Crc32 crc(Crc32::kIeee);
  Bytes index = File("foo/msgs.1.idx");
  Bytes data = File("foo/msgs.1.dat");
  index.resize(4 + 2 * 32);
  data.resize(4 + 2 * 32);
  for (const uint64_t sequence : {uint64_t{1} << 40, (uint64_t{1} << 40) + 1}) {
    Message message;
    message.sequence = sequence;
    Bytes payload;
    wire::Encode(message, payload);
    AppendIndexRecord({sequence, data.size(), 0, static_cast<uint32_t>(payload.size())}, crc,
                      index);
    AppendRecord(payload, crc, data);
  }
  SetFile("foo/msgs.1.idx", index);
  SetFile("foo/msgs.1.dat", data);
  limits_.all.max_messages = 1;
  Open();
  EXPECT_EQ(State(), "1099511627777..1099511627777 1/47");
}

}  // namespace
}  // namespace atrest::store
