// Which files a store holds open, and which of what it wrote is durable at which moment.
#include <gmock/gmock.h>

#include <set>
#include <utility>

#include "reference/env/asking_file_system.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Knows the paths of the files that are open.
class WatchingFileSystem : public env::AskingFileSystem {
 public:
  using AskingFileSystem::AskingFileSystem;
  const std::multiset<std::string>& open() const { return open_; }

 private:
  Status Ask(std::string_view, const std::string&) override { return Status(); }
  void OnOpened(const std::string& path) override { open_.insert(path); }
  void OnClosed(const std::string& path) override { open_.erase(open_.find(path)); }

  std::multiset<std::string> open_;
};

class OpenFilesTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  // The store goes before the file system that watches it.
  ~OpenFilesTest() override { store_.reset(); }
  void OpenWatched() {
    store_.reset();
    store_ = std::move(FileStore::Open(watched_env_, log_, "d", limits_, options_)).value();
    ATREST_CHECK(store_->Recover().ok());
  }
  // Of channel foo, without "d/foo/".
  std::vector<std::string> OpenOfFoo() const {
    std::vector<std::string> names;
    for (const std::string& path : watching_.open()) {
      if (path.starts_with("d/foo/")) names.push_back(path.substr(6));
    }
    return names;
  }

  WatchingFileSystem watching_{files_};
  env::Env watched_env_{watching_, clock_, entropy_};
};

TEST_F(OpenFilesTest, AfterARecoveryNoneOfAChannel) {
  options_.slice_max_messages = 2;
  OpenWith(5);
  Subscribe();
  Close();
  OpenWatched();
  EXPECT_THAT(watching_.open(), ElementsAre("d/clients.dat", "d/server.dat"));
  ASSERT_TRUE(store_->Close().ok());
  EXPECT_THAT(watching_.open(), IsEmpty());
}

TEST_F(OpenFilesTest, TheSliceThatIsWrittenAndOneThatIsRead) {
  options_.slice_max_messages = 2;
  options_.read_buffer_size = 0;
  OpenWith(7);
  Close();
  OpenWatched();
  PutUpTo(8);
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.4.dat", "msgs.4.idx"));
  PutUpTo(9);
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.5.dat", "msgs.5.idx")) << "the full one is closed";
  EXPECT_EQ(Get(1), "xxxxx");
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.1.dat", "msgs.1.idx", "msgs.5.dat", "msgs.5.idx"));
  EXPECT_EQ(Get(3), "xxxxx");
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.2.dat", "msgs.2.idx", "msgs.5.dat", "msgs.5.idx"));
  Pass();
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.2.dat", "msgs.2.idx", "msgs.5.dat", "msgs.5.idx"))
      << "it was used since the last second began";
  Pass();
  EXPECT_THAT(OpenOfFoo(), ElementsAre("msgs.5.dat", "msgs.5.idx"));
  EXPECT_EQ(Get(3), "xxxxx");
  EXPECT_EQ(At(kStart - 1), 1u);
  ASSERT_TRUE(store_->Close().ok());
  EXPECT_THAT(watching_.open(), IsEmpty());
}

TEST_F(OpenFilesTest, OfSubscriptionsOnceTheyAreWritten) {
  Open();
  Subscribe();
  Close();
  OpenWatched();
  EXPECT_THAT(OpenOfFoo(), IsEmpty());
  ASSERT_TRUE(Subscriptions().Flush().ok());
  EXPECT_THAT(OpenOfFoo(), IsEmpty()) << "there is nothing to flush";
  Pending(1, 1);
  EXPECT_THAT(OpenOfFoo(), ElementsAre("subs.dat"));
}

TEST_F(OpenFilesTest, OfASliceThatIsRemoved) {
  options_.slice_max_messages = 2;
  limits_.all.max_messages = 3;
  OpenWatched();
  ASSERT_TRUE(store_->Init(MakeServerInfo("c")).ok());
  PutUpTo(4);
  EXPECT_EQ(Get(2), "xxxxx");
  PutUpTo(5);
  Pass();
  EXPECT_EQ(Get(3), "xxxxx");
  PutUpTo(6);
  EXPECT_THAT(OpenOfFoo(),
              ElementsAre("msgs.2.dat", "msgs.2.idx", "msgs.3.dat", "msgs.3.idx", "subs.dat"));
  PutUpTo(7);
  Pass(2);
  EXPECT_EQ(Get(5), "xxxxx");
}

TEST_F(OpenFilesTest, AChannelThatIsDeletedOrEmptied) {
  OpenWatched();
  ASSERT_TRUE(store_->Init(MakeServerInfo("c")).ok());
  PutUpTo(3);
  ASSERT_TRUE(Messages().Empty().ok());
  EXPECT_THAT(OpenOfFoo(), ElementsAre("subs.dat"));
  PutUpTo(2);
  ASSERT_TRUE(store_->DeleteChannel("foo").ok());
  EXPECT_THAT(OpenOfFoo(), IsEmpty());
}

class DurabilityTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  // What is left after the machine stops.
  std::string Crash() {
    LoseWhatIsNotSynced();
    Open();
    return State();
  }
};

TEST_F(DurabilityTest, AFullSliceIsSyncedUnflushed) {
  for (const bool sync : {true, false}) {
    Reset();
    options_.slice_max_messages = 2;
    options_.sync = sync;
    Open();
    for (uint64_t i = 1; i <= 5; ++i) Put(i, "xxxxx");
    store_.reset();
    files_.LoseUnsynced();
    for (const char* file : {"foo/msgs.1.dat", "foo/msgs.1.idx", "foo/msgs.2.dat"}) {
      EXPECT_EQ(Size(file), sync ? 4u + 2 * 32 : 0u) << file;
    }
  }
}

TEST_F(DurabilityTest, ClosingSyncsWhateverTheOptions) {
  for (const bool flushed : {false, true}) {
    Reset();
    options_.sync = false;
    Open();
    Put(1, "a");
    Subscribe();
    if (flushed) {
      ASSERT_TRUE(Messages().Flush().ok());
    }
    Close();
    EXPECT_EQ(Crash().substr(0, 4), "1..1");
    EXPECT_EQ(state_.channels.at("foo").subscriptions.size(), 1u);
  }
}

TEST_F(DurabilityTest, FlushedSubscriptionsAreSynced) {
  Open();
  Subscribe();
  ASSERT_TRUE(Subscriptions().Flush().ok());
  Crash();
  EXPECT_EQ(state_.channels.at("foo").subscriptions.size(), 1u);
}

TEST_F(DurabilityTest, WithoutSyncSubscriptionsAreSyncedByTheClock) {
  options_.sync = false;
  for (const bool waits : {false, true}) {
    Open();
    Subscribe();
    if (!waits) {
      ASSERT_TRUE(Subscriptions().Flush().ok());
    }
    Pass(waits ? 60 : 59);
    store_.reset();
    files_.LoseUnsynced();
    EXPECT_EQ(Size("foo/subs.dat") > 4, waits);
    ASSERT_TRUE(files_.RemoveAll("d").ok());
  }
}

TEST_F(DurabilityTest, EachSyncIsMadeOnce) {
  OpenWith(2);
  Subscribe();
  ASSERT_TRUE(Subscriptions().Flush().ok());
  int syncs = 0;
  files_.SetFaultHook([&](const env::Mutation& change) {
    syncs += change.kind == env::Mutation::Kind::kSync;
    return env::Fault();
  });
  ASSERT_TRUE(Messages().Flush().ok());
  ASSERT_TRUE(Subscriptions().Flush().ok());
  Pass(60);
  EXPECT_EQ(syncs, 0) << "nothing was written since";
  Put(3, "c");
  Pass(60);
  EXPECT_EQ(syncs, 2) << "the message and its index";
  Pass(60);
  EXPECT_EQ(syncs, 2);
  Pending(1, 1);
  Pass(59);
  EXPECT_EQ(syncs, 2);
  Pass(1);
  EXPECT_EQ(syncs, 3);
  files_.SetFaultHook({});
}

TEST_F(DurabilityTest, NeverByTheClockIfThatIsOff) {
  options_.auto_sync_ns = 0;
  Open();
  Put(1, "a");
  Subscribe();
  Pass(1000);
  EXPECT_EQ(Size("foo/msgs.1.dat"), 4u);
  EXPECT_EQ(Size("foo/subs.dat"), 4u);
}

TEST_F(DurabilityTest, ASubscriptionBufferGrowsAndShrinks) {
  options_.auto_sync_ns = 0;
  Open();
  // 12 bytes each: 10 of them in 128, then 21 in 256.
  for (uint64_t i = 1; i <= 10; ++i) Pending(1, i);
  EXPECT_EQ(Size("foo/subs.dat"), 4u);
  Pending(1, 11);
  EXPECT_EQ(Size("foo/subs.dat"), 4u + 120);
  Pass(5);
  Pass(4);
  EXPECT_EQ(Size("foo/subs.dat"), 4u + 120);
  Pass(1);
  EXPECT_EQ(Size("foo/subs.dat"), 4u + 132) << "half empty twice: halved, and flushed";
  for (uint64_t i = 1; i <= 10; ++i) Pending(1, i);
  EXPECT_EQ(Size("foo/subs.dat"), 4u + 132);
  Pending(1, 11);
  EXPECT_EQ(Size("foo/subs.dat"), 4u + 252);
}

}  // namespace
}  // namespace atrest::store
