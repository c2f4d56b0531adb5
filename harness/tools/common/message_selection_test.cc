#include "harness/tools/common/message_selection.h"

#include <gtest/gtest.h>

namespace atrest::selection {
namespace {

stores::FoundMessage MessageToSelect(const char* subject, uint64_t sequence, int64_t time_ns) {
  stores::FoundMessage message;
  message.subject = subject;
  message.sequence = sequence;
  message.timestamp_ns = time_ns;
  return message;
}

TEST(MessageSelectionTest, EveryConditionMustHold) {
  MessageSelection selection{{}, {"a.*", "b.>"}, {{5, 9}}, 100, 200};
  for (const bool drops : {false, true}) {
    selection.drops = drops;
    EXPECT_NE(selection.Keeps(MessageToSelect("a.x", 5, 100)), drops);
    EXPECT_NE(selection.Keeps(MessageToSelect("b.x.y", 9, 199)), drops);
    EXPECT_EQ(selection.Keeps(MessageToSelect("a.x.y", 5, 100)), drops);
    EXPECT_EQ(selection.Keeps(MessageToSelect("a.x", 10, 100)), drops);
    EXPECT_EQ(selection.Keeps(MessageToSelect("a.x", 5, 99)), drops);
    EXPECT_EQ(selection.Keeps(MessageToSelect("a.x", 5, 200)), drops);
  }
}

TEST(MessageSelectionTest, ItMustBeClearWhichStreamIsMeant) {
  const std::vector<std::string> streams = {"A/X", "B/X", "B/Y"};
  EXPECT_TRUE(CheckStreams({{"Y", "A/X"}, {}, {{1, 1}}}, streams).ok());
  EXPECT_FALSE(CheckStreams({{"X"}}, streams).ok());
  EXPECT_FALSE(CheckStreams({{"Z"}}, streams).ok());
  EXPECT_FALSE(CheckStreams({{}, {}, {{1, 1}}}, streams).ok());
}

TEST(MessageSelectionTest, ParsesSequencesAndSubjects) {
  const std::vector<SequenceRange> expected = {{7, 7}, {1, 3}, {10, 20}, {30, UINT64_MAX}};
  EXPECT_EQ(ParseSequences("7,..3,10-20,30..").value(), expected);
  for (const char* text : {"", "..", "-5", "5..4", "1,", "x", "1..99999999999999999999"})
    EXPECT_FALSE(ParseSequences(text).ok()) << text;
  EXPECT_TRUE(CheckSubjectFilter("$KV.*.>").ok());
  for (const char* text : {"", "a.", "a..b", "a.>.b", "a b"})
    EXPECT_FALSE(CheckSubjectFilter(text).ok()) << text;
}

TEST(MessageSelectionTest, ParsesTimes) {
  constexpr int64_t kSecond = 1'000'000'000;
  constexpr int64_t kMarch2026 = 1'772'323'200 * kSecond;
  EXPECT_EQ(ParseTime("2026-03-01", 0).value(), kMarch2026);
  EXPECT_EQ(ParseTime("2026-03-01 00:01", 0).value(), kMarch2026 + 60 * kSecond);
  EXPECT_EQ(ParseTime("2026-03-01T01:30:00.000000007+01:30", 0).value(), kMarch2026 + 7);
  EXPECT_EQ(ParseTime("1d1m", kMarch2026).value(), kMarch2026 - 86'460 * kSecond);
  for (const char* text : {"", "17", "2026-02-30", "2026-03-01T25:00", "9999-01-01", "999y", "1ms"})
    EXPECT_FALSE(ParseTime(text, 0).ok()) << text;
}

}  // namespace
}  // namespace atrest::selection
