#include "harness/tools/rescue/stan/message_runs.h"

#include <gtest/gtest.h>

#include "harness/stores/stan/frames.h"
#include "harness/tools/rescue/stan/conflicts.h"
#include "reference/env/posix_env.h"

namespace atrest::rescue {
namespace {

constexpr uint32_t kTestRecordBytes = 100;

// A copy with the messages FIRST to LAST, of which DAMAGED has a wrong checksum.
RunCollector CollectedRange(uint64_t first, uint64_t last, uint64_t damaged = 0) {
  RunCollector collector{"c"};
  stores::StoredMessage message;
  message.subject = "c";
  message.record_size = kTestRecordBytes;
  for (uint64_t sequence = first; sequence <= last; ++sequence) {
    message.place = {1, sequence * (kTestRecordBytes + stores::kFrameHeaderBytes), sequence};
    message.crc_ok = sequence != damaged;
    collector.Add(message);
  }
  return collector;
}

std::string ChoicesOf(const Selection& selection) {
  std::string text;
  for (const ChosenRun& part : selection.chosen) {
    text += std::to_string(part.first) + "-" + std::to_string(part.last) + "@" +
            std::to_string(part.copy) + " ";
  }
  return text;
}

TEST(MessageRuns, AnUndamagedMegabyteIsOneRun) {
  EXPECT_EQ(CollectedRange(1, 25'000).runs.size(), 3U);
}

TEST(MessageRuns, LaterCopiesFillOnlyWhatTheFirstLacks) {
  const RunCollector first = CollectedRange(3, 8, 5);
  const RunCollector second = CollectedRange(1, 10, 9);
  const Selection selection = SelectMessages({&first, nullptr, &second});
  EXPECT_EQ(ChoicesOf(selection), "1-2@2 3-4@0 5-5@2 6-8@0 10-10@2 ");
  const inspect::NumberRuns lost = inspect::DifferenceOf(selection.seen, selection.kept);
  ASSERT_EQ(inspect::CountOf(lost), 1U);
  EXPECT_EQ(lost[0].first, 9U);
}

TEST(MessageRuns, TheLastRecordOfASequenceWins) {
  RunCollector copy = CollectedRange(1, 5);
  copy.Append(CollectedRange(4, 6));
  EXPECT_EQ(ChoicesOf(SelectMessages({&copy})), "1-3@0 4-6@0 ");
}

TEST(MessageRuns, NewerMessagesWithTheSameSequencesReplaceAChannel) {
  RunCollector old = CollectedRange(1, 9);
  RunCollector created_again = CollectedRange(1, 3);
  RunCollector continued = CollectedRange(10, 12);
  old.last_ns = 100;
  created_again.first_ns = continued.first_ns = 200;
  EXPECT_TRUE(old.IsReplacedBy(created_again));
  EXPECT_FALSE(old.IsReplacedBy(continued));
  EXPECT_FALSE(old.IsReplacedBy(CollectedRange(1, 3)));
}

TEST(MessageRuns, OnlyMessagesBeforeAGapAreDiscarded) {
  const RunCollector behind = CollectedRange(1, 5);
  const RunCollector current = CollectedRange(20, 30);
  Selection selection = SelectMessages({&behind, &current});
  selection.DiscardBefore(6);
  EXPECT_EQ(ChoicesOf(selection), "1-5@0 20-30@1 ");
  selection.DiscardBefore(25);
  EXPECT_EQ(ChoicesOf(selection), "20-30@1 ");
  EXPECT_EQ(inspect::CountOf(selection.seen), 11U);
}

TEST(MessageRuns, ASnapshotThatBeginsWithAFileProvesNoLimit) {
  env::PosixFileSystem files;
  const RunCollector behind = CollectedRange(1, 5);
  const RunCollector current = CollectedRange(20, 30);
  for (const uint64_t first : {20U, 25U}) {
    const ChannelCopies copies{"c", {&behind, &current}, {"a", "b"}, 2, first};
    Selection selection = SelectMessages(copies.runs);
    selection.DiscardBefore(first);
    const RecordAccount records = AccountForChannel(files, copies, selection).value().records;
    EXPECT_EQ(first == 20 ? records.set_aside : records.removed(), 5U);
  }
}

}  // namespace
}  // namespace atrest::rescue
