// Replays Raft logs that are built here, entry by entry.
#include "harness/stores/jetstream/stream_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::stores::jetstream {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class RaftLogTest : public testing::Test {
 protected:
  static std::string Le(uint64_t value, size_t size) {
    std::string bytes;
    for (size_t i = 0; i < size; ++i) bytes += static_cast<char>(value >> (8 * i));
    return bytes;
  }

  // The timestamp is 1000 plus COUNTER.
  static std::string Message(uint64_t counter, const std::string& subject,
                             const std::string& field = "", bool has_flags = true) {
    const std::string header = field.empty() ? "" : "NATS/1.0\r\n" + field + "\r\n\r\n";
    return Le(4, 1) + Le(counter, 8) + Le(1000 + counter, 8) + Le(subject.size(), 2) + subject +
           Le(0, 2) + Le(header.size(), 2) + header + Le(1, 4) + "x" + Le(0, has_flags ? 1 : 0);
  }

  static std::string InBatch(char id, uint64_t position, bool is_last, const std::string& message) {
    return Le(is_last ? 17 : 16, 1) + Le(1, 2) + id + Le(position, 1) + message;
  }

  // Appends an entry that shows all earlier ones as committed.
  void Add(const std::string& operation, uint8_t type = kNormalEntry) {
    const std::string entry = "leader00" + Le(1, 8) + Le(index_, 8) + Le(1, 8) + Le(index_, 8) +
                              Le(1, 2) + Le(operation.size() + 1, 4) + Le(type, 1) + operation;
    const std::string head = Le(++index_, 8) + Le(1, 8);
    block_ += Le(entry.size() + 30, 4) + head + Le(0, 2) + entry +
              Le(NamedHash("S-R3F-x-1")(AsBytes(head + entry)), 8);
  }
  void Commit() { Add(Le(0, 8), kPeerStateEntry); }

  RaftFolder Group() {
    tree_.Put("S-R3F-x/msgs/1.blk", ToBytes(block_));
    return {&tree_, FoldersOf({tree_, tree_.List().value()}).at(0), files_};
  }

  // Writes the snapshot of an empty stream at index 1, in the format of 2.9.
  void PutOldSnapshot() {
    const std::string content = Le(1, 8) + Le(1, 8) + Le(8, 4) + Le(3, 4) + Le(0, 4) +
                                R"({"messages":0,"bytes":0,"first_seq":0,"last_seq":0,"clfs":0})";
    tree_.Put("S-R3F-x/snapshots/snap.1.1",
              ToBytes(content + Le(NamedHash("S-R3F-x")(AsBytes(content)), 8)));
  }

  // The messages of the tail as "SEQUENCE SUBJECT", with "?" if uncommitted and "??" if undecided.
  std::vector<std::string> Replay(Place last, const std::string& configuration = "{}") {
    StoredStream stored{last, 0, [last](const StoredStream::Visitor& visit) {
                          for (uint64_t i = 1; i <= last.sequence; ++i) visit(i, "a");
                        }};
    tail_ = ReadLogTail(std::make_shared<const RaftFolder>(Group()),
                        ProposalRules(configuration, consumers_), stored);
    std::vector<std::string> found;
    for (LogCursor cursor(tail_); cursor.Next();) {
      if (tail_.IsRemoved(cursor.message().sequence, cursor.message().subject)) continue;
      found.push_back(std::to_string(cursor.message().sequence) + " " + cursor.message().subject +
                      std::string(static_cast<size_t>(cursor.doubt()), '?'));
    }
    return found;
  }

  MemoryTree tree_;
  StreamFiles files_;
  std::string block_;
  uint64_t index_ = 0;
  std::vector<std::string> consumers_;
  LogTail tail_;
};

TEST_F(RaftLogTest, GivesTheMessagesAfterTheBlocksAndDoubtsTheLastEntry) {
  for (uint64_t i = 0; i < 4; ++i) Add(Message(i, "a"));
  EXPECT_THAT(Replay({2, 1001}), ElementsAre("3 a", "4 a?"));
  EXPECT_EQ(tail_.last.sequence, 4U);
  EXPECT_EQ(tail_.uncommitted, 1U);
  EXPECT_THAT(Replay({4, 1003}), IsEmpty());
}

TEST_F(RaftLogTest, TrustsAnEntryThatAMajorityHasInTheLatestTerm) {
  const auto log = [](uint64_t term, uint64_t index) { return RaftLogState{"", index, term}; };
  EXPECT_EQ(CommitOfMajority(log(2, 9), {log(2, 9), log(2, 8), log(2, 5)}), 8U);
  EXPECT_EQ(CommitOfMajority(log(2, 5), {log(2, 9), log(2, 8), log(2, 5)}), 5U);
  EXPECT_EQ(CommitOfMajority(log(2, 9), {log(2, 9), log(2, 9), log(2, 4), log(2, 3)}), 4U);
  EXPECT_EQ(CommitOfMajority(log(2, 9), {log(2, 9), log(1, 9), log(1, 9)}), 0U);
  EXPECT_EQ(CommitOfMajority(log(2, 9), {log(2, 9), log(2, 9), log(3, 7)}), 0U);
  EXPECT_EQ(CommitOfMajority(log(2, 9), {}), 0U);
  for (uint64_t i = 0; i < 4; ++i) Add(Message(i, "a"));
  const auto group = std::make_shared<const RaftFolder>(Group());
  const ProposalRules rules("{}", consumers_);
  EXPECT_EQ(ReadLogTail(group, rules, {}, 3).uncommitted, 1U);
  EXPECT_EQ(ReadLogTail(group, rules, {}, 4).uncommitted, 0U);
}

TEST_F(RaftLogTest, NotesAPurgeOfTheEmptyStream) {
  Add(Le(5, 1) + R"({"last_seq":0,"request":{"filter":"a"}})");
  Add(Message(0, "a"));
  Add(Le(5, 1) + R"({"last_seq":1,"request":{"filter":"b"}})");
  Commit();
  EXPECT_THAT(Replay({0, 0}), ElementsAre("1 a"));
  EXPECT_THAT(tail_.initial_purges, ElementsAre("a"));
  EXPECT_EQ(tail_.last_change, 3U);
}

TEST_F(RaftLogTest, LearnsOfEarlierRejectionsFromTheLastStoredMessage) {
  for (uint64_t i = 0; i < 5; ++i) Add(Message(i, "a"));
  Commit();
  EXPECT_THAT(Replay({2, 1003}), ElementsAre("3 a"));
  EXPECT_EQ(tail_.forgotten_rejections, 2U);
}

TEST_F(RaftLogTest, GivesNoSequenceToARejectedMessage) {
  Add(Message(0, "a", "Nats-Msg-Id: 1"));
  Add(Message(1, "b", "Nats-Expected-Last-Sequence: 7"));
  Add(Message(2, "c", "Nats-Expected-Last-Msg-Id: 2"));
  Add(Message(3, "d", "Nats-Expected-Last-Msg-Id: 1"));
  Add(Message(4, "e", "Nats-Expected-Last-Sequence: 2"));
  Commit();
  EXPECT_THAT(Replay({}), ElementsAre("1 a", "2 d", "3 e"));
  EXPECT_TRUE(tail_.has_wrong_last_id);
  Replay({3, 1004});
  EXPECT_FALSE(tail_.has_wrong_last_id);
}

TEST_F(RaftLogTest, DoubtsEverythingFromAMessageThatMayHaveBeenRejected) {
  Add(Message(0, "a", "", false));
  Add(Message(1, "b", "Nats-Expected-Last-Subject-Sequence: 0", false));
  Add(Message(2, "c", "", false));
  Commit();
  EXPECT_THAT(Replay({}), ElementsAre("1 a", "2 b??", "3 c??"));
  EXPECT_THAT(Replay({2, 1001}), ElementsAre("3 c"));
  EXPECT_THAT(Replay({2, 1001}, R"({"discard":"new","max_msgs":2})"), ElementsAre("3 c??"));
}

TEST_F(RaftLogTest, KeepsOnlyCompleteBatches) {
  Add(InBatch('1', 1, false, Message(0, "abandoned")));
  Add(InBatch('2', 1, false, Message(1, "a")));
  Add(InBatch('2', 2, true, Message(2, "b")));
  Add(InBatch('3', 1, false, Message(3, "open")));
  EXPECT_THAT(Replay({}), ElementsAre("1 a", "2 b"));
  EXPECT_THAT(Replay({1, 1001}), ElementsAre("2 b"));
}

TEST_F(RaftLogTest, AppliesDeletesPurgesAndRollups) {
  for (uint64_t i = 0; i < 3; ++i) Add(Message(i, "a"));
  Add(Message(3, "b.1"));
  Add(Message(4, "c"));
  Add(Le(6, 1) + R"({"seq":3})");
  Add(Le(6, 1) + R"({"seq":6})");
  Add(Le(5, 1) + R"({"last_seq":5,"request":{"filter":"b.*"}})");
  Add(Le(5, 1) + R"({"last_seq":5,"request":{"filter":"a","keep":1}})");
  Add(Message(5, "b.1"));
  Add(Message(6, "c", "Nats-Rollup: sub"));
  Add(Le(6, 1) + R"({"seq":2})");
  EXPECT_THAT(Replay({2, 1001}, R"({"allow_rollup_hdrs":true})"), ElementsAre("6 b.1", "7 c"));
  EXPECT_TRUE(tail_.IsRemoved(1, "a"));
  EXPECT_FALSE(tail_.IsRemoved(2, "a"));
  EXPECT_EQ(tail_.uncommitted_removals.Find(2, "a"), 7U);
}

TEST_F(RaftLogTest, SkipsWhatTheOriginOfAMirrorHasDeleted) {
  Add(Le(4, 1) + Le(0, 8) + Le(0, 8) + Le(0, 6) + Le(0, 4));
  Add(Le(15, 1) + R"({"First":2,"Num":8})");
  Add(Message(9, "a"));
  Add(Le(15, 1) + R"({"First":11,"Num":2})");
  EXPECT_THAT(Replay({}), ElementsAre("10 a"));
  EXPECT_EQ(tail_.last.sequence, 12U);
}

TEST_F(RaftLogTest, TransformsSubjectsAndStoresOnlyWhatAConsumerWants) {
  Add(Message(0, "a.1.x.y"));
  Add(Message(1, "b"));
  Commit();
  consumers_ = {R"({"filter_subject":"z.>"})"};
  EXPECT_THAT(Replay({}, R"({"retention":"interest",
      "subject_transform":{"src":"a.*.>","dest":"z.{{wildcard(1)}}.>"}})"),
              ElementsAre("1 z.1.x.y"));
  EXPECT_THAT(Replay({}, R"({"subject_transform":{"src":"b","dest":"{{random(3)}}"}})"),
              ElementsAre("1 a.1.x.y", "2 b??"));
}

TEST_F(RaftLogTest, NamesTheMessagesThatOnlyASnapshotLists) {
  // Version 2: three messages from 3 to 5, one rejection, one source, no deletions.
  Add(std::string("\x2a\x02\x03\x09\x03\x05\x01\x01\x01S\x07\x01i\x00", 14), kSnapshotEntry);
  Add(Message(6, "a"));
  EXPECT_THAT(Replay({3, 7}), ElementsAre("6 a?"));
  EXPECT_EQ(tail_.missing, (std::pair<uint64_t, uint64_t>(4, 5)));
  EXPECT_TRUE(tail_.IsRemoved(2, "a"));
  EXPECT_THAT(tail_.log.unknown, IsEmpty());
}

TEST_F(RaftLogTest, ReportsWhatItDoesNotUnderstand) {
  const std::pair<std::string, uint8_t> entries[] = {
      {"\x63", kNormalEntry}, {"\x04short", kNormalEntry}, {"\x2a\x03", kSnapshotEntry}, {"", 9}};
  for (const auto& [operation, type] : entries) {
    block_.clear();
    index_ = 0;
    Add(operation, type);
    Replay({});
    EXPECT_THAT(tail_.log.unknown, HasSubstr("entry 1 in")) << operation;
  }
}

TEST_F(RaftLogTest, DoubtsMessagesAfterADamagedEntry) {
  Add(Message(0, "a"));
  Add(Message(1, "b"));
  block_.back() ^= 1;
  Add(Message(2, "c"));
  EXPECT_THAT(Replay({}), ElementsAre("1 a", "3 c??"));
  EXPECT_THAT(tail_.log.loss, HasSubstr("1.blk"));
}

TEST_F(RaftLogTest, AcceptsALogThatAFollowerBeganAnewWhenItCaughtUp) {
  index_ = 10;
  Add(Message(5, "a"));
  Add(Message(6, "b"));
  Commit();
  files_.block_indexes[1].first.sequence = 11;
  files_.block_indexes[1].last.sequence = 13;
  Replay({6, 1005});
  EXPECT_THAT(tail_.log.loss, HasSubstr("neither a snapshot nor the log has entry 1"));
  PutOldSnapshot();
  EXPECT_THAT(Replay({6, 1005}), ElementsAre("7 b"));
  EXPECT_THAT(tail_.log.loss, IsEmpty());
  Replay({3, 1002});
  EXPECT_THAT(tail_.log.loss, HasSubstr("has not caught up"));
}

TEST_F(RaftLogTest, MovesAConsumerByItsDeliveriesAndAcknowledgements) {
  for (uint64_t i = 1; i <= 4; ++i) Add(Le(7, 1) + Le(i, 1) + Le(10 + i, 1) + Le(1, 1) + Le(0, 1));
  for (const uint64_t i : {2U, 1U, 4U}) Add(Le(8, 1) + Le(i, 1) + Le(10 + i, 1));
  const auto replay = [&](const std::string& policy, const std::optional<ConsumerState>& stored) {
    return ReplayConsumerLog(Group(), R"({"ack_policy":")" + policy + "\"}", stored).state.value();
  };
  const ConsumerState state = replay("explicit", std::nullopt);
  EXPECT_EQ(state.acknowledged.stream, 12U);
  EXPECT_EQ(state.delivered.stream, 14U);
  EXPECT_THAT(state.pending, ElementsAre(testing::Key(13U)));
  EXPECT_THAT(replay("explicit", state).pending, ElementsAre(testing::Key(13U)));
  EXPECT_EQ(replay("all", std::nullopt).acknowledged.stream, 14U);
  const ConsumerState decoded = ReadConsumerState(EncodeConsumerState(state)).value();
  EXPECT_EQ(decoded.acknowledged.consumer, 2U);
  EXPECT_EQ(decoded.pending.at(13).consumer, 3U);
  Add(Le(18, 1) + Le(5, 8));
  EXPECT_EQ(replay("explicit", state).delivered.stream, 4U);
}

}  // namespace
}  // namespace atrest::stores::jetstream
