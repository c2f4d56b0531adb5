// What store.h promises, asked of the file store and of the one in memory.
#include "reference/store/store.h"

#include <gmock/gmock.h>

#include "reference/store/limit_warning.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class StoreTest : public ::testing::TestWithParam<bool>, protected FileStoreFixture {
 protected:
  StoreTest() { in_memory_ = GetParam(); }
  // What limits count of a message that PutUpTo makes.
  uint64_t MessageSize() const { return in_memory_ ? 24 : 24 + 40; }
  // "first..last count"
  std::string Held() {
    const std::string state = State();
    const MessageCounts counts = Messages().Counts();
    EXPECT_EQ(counts.bytes, counts.count * MessageSize());
    return state.substr(0, state.find('/'));
  }
};

TEST_P(StoreTest, AnEmptyChannel) {
  Open();
  EXPECT_EQ(Held(), "0..0 0");
  EXPECT_EQ(First(), "(none)");
  EXPECT_EQ(Last(), "(none)");
  EXPECT_EQ(At(0), 0u);
  EXPECT_TRUE(Messages().Flush().ok());
}

TEST_P(StoreTest, FindsWhatWasStored) {
  OpenWith(3);
  EXPECT_EQ(Held(), "1..3 3");
  EXPECT_EQ(Messages().Lookup(2).value()->sequence, 2u);
  EXPECT_EQ(Get(4), "(none)");
  EXPECT_EQ(Messages().FirstMessage().value()->sequence, 1u);
  EXPECT_EQ(Messages().LastMessage().value()->sequence, 3u);
}

TEST_P(StoreTest, ASequenceThatIsNotNewIsIgnored) {
  OpenWith(3);
  for (const uint64_t sequence : {2u, 3u, 0u}) Put(sequence, "again");
  EXPECT_EQ(Held(), "1..3 3");
  EXPECT_EQ(Get(2), "xxxxx");
}

TEST_P(StoreTest, TheCountLimitDropsTheOldestAndWarnsOnce) {
  limits_.all.max_messages = 3;
  OpenWith(5);
  EXPECT_EQ(Held(), "3..5 3");
  EXPECT_EQ(Get(2), "(none)");
  ASSERT_EQ(log_.lines().size(), 1u);
  EXPECT_EQ(log_.lines()[0].level, LogLevel::kWarning);
  EXPECT_THAT(Logged(), ElementsAre("Reached limits for store \"foo\" (msgs=3/3 bytes=" +
                                    FriendlyBytes(3 * MessageSize()) +
                                    "/976.56 MB), dropping old messages to make room for new "
                                    "ones"));
}

TEST_P(StoreTest, TheByteLimitLeavesTheLastMessage) {
  limits_.all.max_bytes = 2 * MessageSize() + 5;
  OpenWith(3);
  EXPECT_EQ(Held(), "2..3 2");
  Reset();
  limits_.all.max_bytes = 1;
  OpenWith(3);
  EXPECT_EQ(Held(), "3..3 1");
}

TEST_P(StoreTest, ZeroIsNoLimit) {
  limits_.all.max_messages = limits_.all.max_bytes = limits_.max_channels = 0;
  limits_.all.max_subscriptions = 0;
  OpenWith(100);
  EXPECT_EQ(Held(), "1..100 100");
  EXPECT_THAT(Logged(), IsEmpty());
  for (uint64_t i = 1; i <= 3; ++i) EXPECT_EQ(Subscribe(), i);
}

TEST_P(StoreTest, MessagesExpireAtTheirAge) {
  limits_.all.max_age_ns = 10 * kSecond;
  OpenWith(1);
  Pass(5);
  PutUpTo(2);
  Pass(4);
  EXPECT_EQ(Held(), "1..2 2");
  Pass(1);
  EXPECT_EQ(Held(), "2..2 1");
  Pass(4);
  EXPECT_EQ(Held(), "2..2 1");
  Pass(1);
  EXPECT_EQ(Held(), "3..2 0");
  EXPECT_EQ(First(), "(none)");
  EXPECT_EQ(Last(), "(none)");
  EXPECT_EQ(At(0), 3u);
  PutUpTo(3);
  EXPECT_EQ(Get(3), "xxxxx");
  Pass(9);
  EXPECT_EQ(Held(), "3..3 1");
  Pass(1);
  EXPECT_EQ(Held(), "4..3 0");
}

TEST_P(StoreTest, TimesLeadToSequences) {
  Open();
  for (const auto& [sequence, time] :
       {std::pair<uint64_t, int64_t>{1, 0}, {2, 10}, {3, 10}, {4, 20}, {5, 30}, {6, 30}}) {
    clock_.Set(kStart + time);
    PutUpTo(sequence);
  }
  // Of the two that share the last time the last.
  for (const auto& [time, sequence] : {std::pair<int64_t, uint64_t>{-1, 1},
                                       {0, 1},
                                       {1, 2},
                                       {10, 2},
                                       {11, 4},
                                       {21, 5},
                                       {30, 6},
                                       {31, 7}}) {
    EXPECT_EQ(At(kStart + time), sequence) << time;
  }
}

TEST_P(StoreTest, OfOneTimeTheFirstCounts) {
  OpenWith(3);
  EXPECT_EQ(At(kStart), 1u);
}

TEST_P(StoreTest, EmptyBeginsAgain) {
  limits_.all.max_messages = 1;
  Open();
  for (int i = 0; i < 2; ++i) {
    PutUpTo(2);
    EXPECT_EQ(Held(), "2..2 1");
    EXPECT_EQ(Logged().size(), 1u);
    ASSERT_TRUE(Messages().Empty().ok());
    EXPECT_EQ(Held(), "0..0 0");
  }
}

TEST_P(StoreTest, ChannelsAreLimitedAndUnique) {
  limits_.max_channels = 2;
  Open();
  ASSERT_TRUE(store_->CreateChannel("foo").ok());
  EXPECT_EQ(store_->CreateChannel("foo").status().message(), "already exists");
  ASSERT_TRUE(store_->CreateChannel("bar").ok());
  EXPECT_EQ(store_->CreateChannel("baz").status().message(), "too many channels");
  // That a name is taken is looked at first.
  EXPECT_EQ(store_->CreateChannel("foo").status().message(), "already exists");
  EXPECT_TRUE(store_->DeleteChannel("foo").ok());
  EXPECT_EQ(store_->FindChannel("foo"), nullptr);
  EXPECT_EQ(store_->DeleteChannel("foo").message(), "not found");
  PutUpTo(1);
  EXPECT_EQ(Held(), "1..1 1");
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(store_->Close().ok());
}

TEST_P(StoreTest, AChannelKeepsItsLimits) {
  limits_.max_channels = 1;
  limits_.per_channel["foo"].max_messages = 2;
  OpenWith(3);
  EXPECT_EQ(Held(), "2..3 2");
  EXPECT_EQ(store_->CreateChannel("bar").status().message(), "too many channels");
  limits_.max_channels = 2;
  limits_.per_channel["foo"].max_messages = 1;
  limits_.all.max_messages = 1;
  store_->SetLimits(limits_);
  PutUpTo(4);
  EXPECT_EQ(Held(), "3..4 2");
  for (const uint64_t sequence : {1u, 2u}) {
    Message message;
    message.sequence = sequence;
    ASSERT_TRUE(In("bar").messages->Store(std::move(message)).ok());
  }
  EXPECT_EQ(In("bar").messages->FirstSequence(), 2u) << "made since";
}

TEST_P(StoreTest, SubscriptionsAreCountedAndNumbered) {
  limits_.all.max_subscriptions = 1;
  Open();
  EXPECT_EQ(Subscribe(), 1u);
  SubscriptionState refused;
  EXPECT_EQ(Subscriptions().Create(refused).message(), "too many subscriptions per channel");
  Unsubscribe(1);
  EXPECT_EQ(Subscribe(), 2u);
  Pending(2, 1);
  Ack(2, 1);
}

INSTANTIATE_TEST_SUITE_P(All, StoreTest, ::testing::Bool(),
                         [](const auto& info) { return info.param ? "Memory" : "File"; });

}  // namespace
}  // namespace atrest::store
