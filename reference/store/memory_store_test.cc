#include "reference/store/memory_store.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "reference/store/limit_warning.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

// What is particular to it; the rest is in store_test.cc.
class MemoryStoreTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  MemoryStoreTest() { in_memory_ = true; }
};

TEST_F(MemoryStoreTest, RecoversNothing) {
  Open();
  EXPECT_EQ(store_->Name(), "MEMORY");
  EXPECT_FALSE(store_->Recover().value().has_value());
}

TEST_F(MemoryStoreTest, WhatIsDueHasExpiredBeforeAnybodyLooks) {
  limits_.all.max_age_ns = 10;
  const auto after = [&](auto&& ask) {
    clock_.Set(kStart);
    OpenWith(1);
    clock_.Set(kStart + 5);
    PutUpTo(2);
    clock_.Set(kStart + 10);  // and no Tick
    return ask();
  };
  EXPECT_EQ(after([&] { return State(); }), "2..2 1/24");
  EXPECT_EQ(after([&] { return Messages().FirstSequence(); }), 2u);
  EXPECT_EQ(after([&] { return Messages().Counts().count; }), 1u);
  EXPECT_EQ(after([&] { return Get(1); }), "(none)");
  EXPECT_EQ(after([&] { return Messages().FirstMessage().value()->sequence; }), 2u);
  EXPECT_EQ(after([&] { return At(kStart); }), 2u);
}

TEST_F(MemoryStoreTest, WhatHasExpiredMakesRoom) {
  limits_.all.max_age_ns = 10;
  limits_.all.max_messages = 2;
  OpenWith(2);
  clock_.Advance(10);
  PutUpTo(3);
  EXPECT_EQ(State(), "3..3 1/24");
  EXPECT_TRUE(Logged().empty()) << "no limit was reached";
}

TEST_F(MemoryStoreTest, AGapIsNotFilled) {
  limits_.all.max_messages = 2;
  Open();
  Put(1, "xxxxx");
  Put(4, "xxxxx");
  EXPECT_EQ(State(), "1..4 2/48");
  EXPECT_EQ(Get(2), "(none)");
  PutUpTo(5);
  EXPECT_EQ(State(), "2..5 2/48");
}

TEST_F(MemoryStoreTest, AGapGoesWithTheMessagesBeforeIt) {
  limits_.all.max_age_ns = 10;
  OpenWith(1);
  clock_.Advance(5);
  Put(4, "xxxxx");
  clock_.Advance(5);
  EXPECT_EQ(State(), "4..4 1/24");
}

// Any schedule of stores against a plain list.
RC_GTEST_PROP(MemoryStoreProperty, LimitsKeepTheNewest, (const std::vector<uint8_t>& steps)) {
  env::FixedClock clock;
  LogBuffer log;
  StoreLimits limits;
  limits.all.max_messages = 5;
  limits.all.max_bytes = 100;
  const std::unique_ptr<Store> store = MakeMemoryStore(clock, log, limits);
  MessageStore& messages = *store->CreateChannel("c").value()->messages;
  std::vector<Message> kept;
  for (const uint8_t step : steps) {
    Message message;
    message.sequence = messages.LastSequence() + 1;
    message.data.emplace(Bytes(step % 64, step));
    kept.push_back(message);
    RC_ASSERT(messages.Store(message).ok());
  }
  uint64_t bytes = 0;
  size_t count = 0;
  while (count < kept.size() && count < 5) {
    const uint64_t more = EncodedSize(kept[kept.size() - 1 - count]);
    if (count > 0 && bytes + more > 100) break;
    bytes += more;
    ++count;
  }
  RC_ASSERT(messages.Counts().count == count);
  RC_ASSERT(messages.Counts().bytes == bytes);
  for (const Message& message : kept) {
    const MessagePtr found = messages.Lookup(message.sequence).value();
    RC_ASSERT((found != nullptr) == (message.sequence + count > kept.size()));
    if (found != nullptr) RC_ASSERT(*found == message);
  }
}

TEST(LimitWarningTest, SizesForPeople) {
  EXPECT_EQ(FriendlyBytes(0), "0 B");
  EXPECT_EQ(FriendlyBytes(1023), "1023 B");
  EXPECT_EQ(FriendlyBytes(1024), "1.00 KB");
  EXPECT_EQ(FriendlyBytes(1536), "1.50 KB");
  EXPECT_EQ(FriendlyBytes(1024 * 1024), "1.00 MB");
  EXPECT_EQ(FriendlyBytes(1'024'000'000), "976.56 MB");
  EXPECT_EQ(FriendlyBytes(uint64_t{5} << 40), "5.00 TB");
  EXPECT_EQ(FriendlyBytes((uint64_t{1} << 63) - 1), "8.00 EB");
}

}  // namespace
}  // namespace atrest::store
