#include "harness/tools/move/source_store.h"

#include <gtest/gtest.h>

#include "harness/stores/formats/testing/memory_store.h"

namespace atrest::moving {
namespace {

class SourceStoreTest : public ::testing::Test {
 protected:
  // Messages 1 to 5 of channel "c". Each counts as 10 bytes, and its timestamp is its sequence.
  SourceStoreTest() {
    for (uint64_t sequence = 1; sequence <= 5; ++sequence)
      tables_.messages["c"][sequence] = {ToBytes("123456789"), static_cast<int64_t>(sequence)};
  }

  // Returns the sequences that a move would read at time 10, with "!" after unreadable ones.
  std::string KeptUnder(const ChannelLimits& limits) {
    stores::MemoryStore store(tables_);
    SourceOptions options;
    options.limits = [&](const std::string&) { return limits; };
    SourceStore source(store, options);
    const Overview overview = source.Survey("c", 10).value();
    EXPECT_EQ(overview.next, 6U);
    std::string read;
    uint64_t count = 0;
    const Status status = source.Read("c", 1, [&](const MessageToMove& message) {
      read += std::to_string(message.sequence) + (message.why.empty() ? "" : "!");
      ++count;
      return Status();
    });
    EXPECT_TRUE(status.ok());
    EXPECT_EQ(overview.sequences.size(), count);
    return read;
  }

  stores::MemoryTables tables_;
};

TEST_F(SourceStoreTest, LimitsKeepTheNewestMessages) {
  EXPECT_EQ(KeptUnder({}), "12345");
  EXPECT_EQ(KeptUnder({.messages = 2}), "45");
  EXPECT_EQ(KeptUnder({.bytes = 30}), "345");
  EXPECT_EQ(KeptUnder({.bytes = 1}), "5");
  EXPECT_EQ(KeptUnder({.age_ns = 7}), "45");
  EXPECT_EQ(KeptUnder({.age_ns = 5}), "");
}

TEST_F(SourceStoreTest, ADamagedMessageIsCountedAndReported) {
  tables_.messages["c"][3].is_damaged = true;
  EXPECT_EQ(KeptUnder({}), "123!45");
}

TEST_F(SourceStoreTest, DamagedSubscriptionsStopTheMoveUnlessTheyAreStillBeingWritten) {
  const SourceOptions options;
  tables_.consumers.damage.push_back({"c", "subscriptions", 0, 0, "unreadable"});
  stores::MemoryStore damaged(tables_);
  EXPECT_EQ(SourceStore(damaged, options).Durables().status().code(), Code::kCorrupt);
  tables_.consumers.damage.back().is_tail = true;
  stores::MemoryStore growing(tables_);
  EXPECT_TRUE(SourceStore(growing, options).Durables().ok());
}

TEST(KeepWithinStreamTest, APositionBeyondTheEndMovesBackToIt) {
  Durable durable;
  durable.last_sent = 20;
  durable.ack_floor = 8;
  durable.unacknowledged = {9, 10, 11, 20};
  KeepWithinStream(durable, 10);
  EXPECT_EQ(durable.last_sent, 10U);
  EXPECT_EQ(durable.ack_floor, 8U);
  EXPECT_EQ(durable.unacknowledged, (std::set<uint64_t>{9, 10}));
}

}  // namespace
}  // namespace atrest::moving
