// The findings about stores and Raft directories that real servers wrote, after typical accidents.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/stores/raftlog/node_store.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/common/dry_run/testing/measured_stores.h"
#include "reference/env/mem_file_system.h"

namespace atrest::analysis {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

// Records the sequences that were read, and those that are missing.
struct SequenceRecorder : stores::MessageVisitor {
  Status See(const stores::FoundMessage& message) override {
    payloads[message.sequence] = std::string(AsText(message.payload));
    return {};
  }
  Status See(const stores::Unread& unread) override {
    missing.push_back(unread.sequence);
    return {};
  }
  std::map<uint64_t, std::string> payloads;
  std::vector<uint64_t> missing;
};

class StanFindingsTest : public testing::Test {
 protected:
  void UseNode(const std::string& node, const std::string& key) {
    forecast::CopyFromDisk("fixtures/cluster/" + node + "/raft", files_, "raft");
    UseStore("cluster/" + node, key);
    request_.raft_logs = {"raft/gold"};
  }

  void UseStore(const std::string& fixture, const std::string& key) {
    forecast::CopyFromDisk("fixtures/" + fixture + "/store", files_, "s");
    request_.directory = "s";
    request_.keys = {{stores::Secret(AsBytes(key)), "--key-file k"}};
  }

  Bytes Contents(const std::string& path) { return env::ReadWhole(files_, path, 1 << 24).value(); }
  void Write(const std::string& path, ByteView bytes) {
    ASSERT_TRUE(files_.RemoveAll(path).ok());
    ASSERT_TRUE(env::WriteWhole(files_, path, bytes).ok());
  }

  // Makes the first slice of CHANNEL look as it did when it had COUNT messages.
  void KeepMessages(const std::string& channel, size_t count) {
    const std::string stem = "s/" + channel + "/msgs.1";
    const Bytes index = Contents(stem + ".idx");
    const size_t end = 4 + 32 * count;
    Write(stem + ".dat", ByteView(Contents(stem + ".dat")).first(LoadLe64(&index.at(end + 8))));
    Write(stem + ".idx", ByteView(index).first(end));
  }

  // The IDs of the findings that are not safe.
  std::vector<std::string> Problems() {
    analysis_ = diagnosis::Diagnose(files_, request_).value().analysis;
    std::vector<std::string> ids;
    for (const Finding& finding : analysis_.findings) {
      if (!IsSafe(finding.effect)) ids.push_back(finding.id);
    }
    return ids;
  }

  SequenceRecorder ReadNode() {
    const stores::OpenOptions options{files_, {{"key", request_.keys[0].key}}};
    const auto store = stores::WithRaftLog(stores::kStanFileFormat.open("s", options).value(),
                                           "raft/gold", options);
    SequenceRecorder recorder;
    EXPECT_TRUE(store->ReadMessages({{"foo"}}, recorder).ok());
    uint64_t next = recorder.payloads.size() + recorder.missing.size();
    EXPECT_TRUE(
        store->ListMessages("foo", [&](const auto& entry) { EXPECT_EQ(entry.sequence, next--); })
            .ok());
    EXPECT_EQ(next, 0U);
    return recorder;
  }

  env::MemFileSystem files_;
  diagnosis::Request request_;
  Analysis analysis_;
};

TEST_F(StanFindingsTest, ANodeIsSafeOnlyWithItsRaftDirectory) {
  UseNode("three-nodes-snapshot/a", "snapshot key");
  EXPECT_THAT(Problems(), IsEmpty());
  request_.raft_logs.clear();
  EXPECT_THAT(Problems(), ElementsAre("raft-log-not-checked"));
  request_.server.arguments = {"-cid", "gold", "-encrypt", "-clustered", "-cluster_log_path",
                               "raft"};
  EXPECT_THAT(Problems(), IsEmpty());
  request_.server.arguments.back() = "elsewhere";
  EXPECT_THAT(Problems(), ElementsAre("raft-log-empty"));
}

TEST_F(StanFindingsTest, AnEmptyOrCutLogPreventsTheStart) {
  UseNode("three-nodes-aes/a", "cluster key");
  Write("raft/gold/raft.log", ByteView(Contents("raft/gold/raft.log")).first(8192));
  EXPECT_THAT(Problems(), ElementsAre("raft-log-damaged"));
  Write("raft/gold/raft.log", {});
  EXPECT_THAT(Problems(), ElementsAre("raft-log-empty"));
}

TEST_F(StanFindingsTest, ASingleServersStoreDoesNotStartAsANode) {
  UseStore("stores/aes", "correct horse battery staple");
  request_.server.arguments = {"-encrypt", "-clustered"};
  EXPECT_THAT(Problems(), ElementsAre("not-a-cluster-store"));
}

TEST_F(StanFindingsTest, TheLogSuppliesTheMessagesThatTheStoreLacks) {
  UseNode("three-nodes-aes/a", "cluster key");
  const auto all = ReadNode().payloads;
  ASSERT_GT(all.size(), 1U);
  KeepMessages("foo", 1);
  EXPECT_THAT(Problems(), IsEmpty());
  EXPECT_EQ(ReadNode().payloads, all);
  ASSERT_TRUE(files_.RemoveAll("s/foo").ok());
  EXPECT_EQ(ReadNode().payloads, all);
}

TEST_F(StanFindingsTest, AStoreBehindItsSnapshotLacksMessages) {
  UseNode("three-nodes-snapshot/a", "snapshot key");
  KeepMessages("foo", 2);
  EXPECT_THAT(Problems(), ElementsAre("store-behind-snapshot", "messages-not-on-node"));
  EXPECT_THAT(ReadNode().missing, Contains(3));
}

TEST_F(StanFindingsTest, ANodeIsComparedWithTheOthers) {
  UseNode("three-nodes-aes/a", "cluster key");
  forecast::CopyFromDisk("fixtures/cluster/three-nodes-aes/b/raft", files_, "b");
  request_.raft_logs.emplace_back("b");
  EXPECT_THAT(Problems(), IsEmpty());
  forecast::CopyFromDisk("fixtures/cluster/three-nodes-snapshot/b/raft", files_, "longer");
  request_.raft_logs.back() = "longer";
  request_.keys.push_back({stores::Secret(AsBytes("snapshot key")), "--key-file other"});
  EXPECT_THAT(Problems(), Contains("node-behind"));
}

TEST_F(StanFindingsTest, MessagesBeyondTheLimitsMakeTheAnswerUnknown) {
  UseStore("stores/aes", "correct horse battery staple");
  request_.server.arguments = {"-encrypt", "-mm", "2"};
  EXPECT_THAT(Problems(), Contains("beyond-limits"));
  EXPECT_EQ(analysis_.answer(), Answer::kUnknown);
  request_.has_same_limits = true;
  EXPECT_THAT(Problems(), IsEmpty());
}

TEST_F(StanFindingsTest, AShortLimitOnInactivityMakesTheAnswerUnknown) {
  UseStore("stores/aes", "correct horse battery staple");
  request_.server.arguments = {"-encrypt", "-mi", "1h"};
  EXPECT_THAT(Problems(), IsEmpty());
  request_.server.arguments.back() = "1s";
  EXPECT_THAT(Problems(), Contains("inactive-channel"));
  request_.has_same_limits = true;
  EXPECT_THAT(Problems(), IsEmpty());
}

TEST_F(StanFindingsTest, AWholeSliceBeyondTheLimitsShowsThatTheyAreNew) {
  UseStore("stores/slices-and-limits", "slices");
  request_.has_same_limits = true;
  request_.server.arguments = {"-encrypt", "-mm", "10"};
  EXPECT_THAT(Problems(), IsEmpty());
  request_.server.arguments.back() = "1";
  EXPECT_THAT(Problems(), Contains("lowered-limits"));
  EXPECT_EQ(analysis_.answer(), Answer::kNotSafe);
}

TEST_F(StanFindingsTest, ATornWriteIsHarmlessButACutMessageIsNot) {
  UseStore("stores/aes", "correct horse battery staple");
  Bytes data = Contents("s/foo/msgs.1.dat");
  Append(data, Bytes{90, 0, 0, 0, 1, 2, 3, 4, 8});
  Write("s/foo/msgs.1.dat", data);
  EXPECT_THAT(Problems(), IsEmpty());
  Write("s/foo/msgs.1.dat", ByteView(data).first(data.size() - 12));
  EXPECT_THAT(Problems(), Contains("lost-messages"));
}

TEST_F(StanFindingsTest, TheSecondStartCounts) {
  UseStore("stores/aes", "correct horse battery staple");
  request_.server.arguments = {"-encrypt", "-file_truncate_bad_eof"};
  EXPECT_THAT(Problems(), ElementsAre("second-start-refused"));
}

TEST_F(StanFindingsTest, ASubscriptionShowsThatTheEndOfAChannelIsLost) {
  UseStore("stores/subscriptions", "correct horse battery staple");
  KeepMessages("s", 1);
  EXPECT_THAT(Problems(), Contains("consumer-ahead"));
}

}  // namespace
}  // namespace atrest::analysis
