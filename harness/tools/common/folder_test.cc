#include "harness/tools/common/folder.h"

#include <gtest/gtest.h>

#include "reference/env/mem_file_system.h"

namespace atrest::diagnosis {
namespace {

class FolderTest : public testing::Test {
 protected:
  void Put(const std::string& path) {
    ATREST_CHECK(files_.MakeDirectories(path.substr(0, path.rfind('/'))).ok());
    ATREST_CHECK(env::WriteWhole(files_, path, {}).ok());
  }
  std::string Say(const std::string& path) {
    const auto folder = Recognise(files_, path);
    return folder.ok() ? WhatIs(path, folder.value()) : folder.status().message();
  }

  // Which has no way up from its root: tests stay three folders below.
  env::MemFileSystem files_;
};

TEST_F(FolderTest, OneFolderTooHighOrTooLow) {
  Put("backup/node/data/server.dat");
  Put("backup/node/data/foo/msgs.1.dat");
  Put("backup/node/raft/gold/raft.log");
  EXPECT_EQ(Recognise(files_, "backup/node/data").value().kind, FolderKind::kStore);
  EXPECT_EQ(Say("backup"),
            "backup is not a store. It contains neither NATS Streaming files (server.dat or "
            "channel directories) nor JetStream streams. Did you mean backup/node/data or "
            "backup/node/raft/gold?");
  EXPECT_EQ(Say("backup/node/data/foo"),
            "backup/node/data/foo is one channel of a store, not the whole store. Did you mean "
            "backup/node/data?");
  EXPECT_EQ(Say("backup/node/data/server.dat"),
            "backup/node/data/server.dat is a file, not a store directory or a database dump. Did "
            "you mean backup/node/data?");
  EXPECT_EQ(Say("backup/nothing"), "open backup/nothing: no such file or directory");
}

TEST_F(FolderTest, AStoreWithoutItsServerFile) {
  Put("s/foo/msgs.1.dat");
  EXPECT_EQ(Recognise(files_, "s").value().kind, FolderKind::kStore);
}

TEST_F(FolderTest, JetStreamAtEachLevel) {
  Put("a/b/c/js/jetstream/$G/streams/ORDERS/meta.inf");
  Put("a/b/c/js/jetstream/$G/streams/ORDERS/msgs/1.blk");
  for (const char* path :
       {"a/b/c/js", "a/b/c/js/jetstream", "a/b/c/js/jetstream/$G", "a/b/c/js/jetstream/$G/streams",
        "a/b/c/js/jetstream/$G/streams/ORDERS"}) {
    EXPECT_EQ(Recognise(files_, path).value().kind, FolderKind::kJetStreamStore) << path;
  }
  EXPECT_NE(Say("a/b/c/js/jetstream/$G/streams/ORDERS/msgs").find("JetStream"), std::string::npos);
}

TEST_F(FolderTest, AnEmptyFolder) {
  ASSERT_TRUE(files_.MakeDirectories("a/b/c/mount").ok());
  EXPECT_EQ(Say("a/b/c/mount"), "a/b/c/mount is an empty directory, not a store.");
}

TEST_F(FolderTest, AHugeTreeIsGivenUpSoon) {
  for (int i = 0; i < 40; ++i) {
    for (int j = 0; j < 40; ++j) {
      ASSERT_TRUE(
          files_.MakeDirectories("a/b/c/t/" + std::to_string(i) + "/" + std::to_string(j) + "/x")
              .ok());
    }
  }
  EXPECT_EQ(Recognise(files_, "a/b/c/t").value().kind, FolderKind::kOther);
}

}  // namespace
}  // namespace atrest::diagnosis
