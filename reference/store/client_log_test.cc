#include "reference/store/client_log.h"

#include <gmock/gmock.h>

#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

using ::testing::ElementsAre;

class ClientLogTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  void Connect(const std::string& id, const std::string& inbox = "hb") {
    ClientInfo client;
    client.id = id;
    client.heartbeat_inbox = inbox;
    client.connection_id = ToBytes("nuid");
    client.protocol = 1;
    client.ping_interval_s = 5;
    client.ping_max_out = 88;
    ASSERT_TRUE(store_->AddClient(client).ok());
  }
  void Disconnect(const std::string& id) { ASSERT_TRUE(store_->DeleteClient(id).ok()); }
  // "id inbox" of each client recovered.
  std::vector<std::string> Recovered() {
    std::vector<std::string> all;
    for (const ClientInfo& client : state_.clients) {
      all.push_back(client.id + " " + client.heartbeat_inbox);
    }
    return all;
  }
};

TEST_F(ClientLogTest, WritesThrough) {
  Open();
  Connect("a");
  EXPECT_EQ(Hex("clients.dat").substr(0, 16),
            "01000000"
            "13000001");
  EXPECT_EQ(Hex("clients.dat").substr(24),
            "0a0161"
            "12026862"
            "1a046e756964"
            "2001"
            "2805"
            "3058");
  Kill();
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("a hb"));
}

TEST_F(ClientLogTest, TheLastAddWinsAndDeletesDelete) {
  Open();
  Connect("a");
  Connect("b");
  Connect("a", "new");
  Connect("c");
  Disconnect("b");
  Disconnect("unknown");
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("a new", "c hb"));
}

TEST_F(ClientLogTest, CompactsWhenHalfAreDeletions) {
  options_.compact_min_file_size = 0;
  Open();
  for (const char* id : {"a", "b", "c"}) Connect(id);
  Disconnect("a");
  EXPECT_EQ(Size("clients.dat"), 4u + 3 * 27 + 11) << "1 of 3 deletions and clients";
  Disconnect("b");
  EXPECT_EQ(Size("clients.dat"), 4u + 27) << "2 of 3";
  Connect("e");
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("c hb", "e hb"));
}

// What an earlier process wrote counts.
TEST_F(ClientLogTest, CompactsOnlyFromTheMinimumSizeOn) {
  options_.compact_min_file_size = 100;
  for (const size_t size : {4u + 38, 4u + 76, 4u}) {
    Open();
    Connect("a");
    Disconnect("a");
    EXPECT_EQ(Size("clients.dat"), size);
  }
}

TEST_F(ClientLogTest, ACompactionMakesUpForAFailedDelete) {
  options_.compact_min_file_size = 0;
  Open();
  Connect("a");
  files_.SetFaultHook(env::Refuse(env::Mutation::Kind::kWrite, "d/clients.dat"));
  Disconnect("a");
  EXPECT_EQ(Size("clients.dat"), 4u);
}

TEST_F(ClientLogTest, AFailedCompactionIsReported) {
  options_.compact_min_file_size = 0;
  Open();
  Connect("a");
  files_.SetFaultHook(env::Refuse(env::Mutation::Kind::kRename, "", "no rename"));
  EXPECT_EQ(store_->DeleteClient("a").message(), "no rename");
  EXPECT_EQ(files_.List("d").value().size(), 2u) << "the temporary file is left";
  files_.SetFaultHook({});
  Connect("b");
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("b hb"));
}

TEST_F(ClientLogTest, AnUnknownType) {
  Open();
  Connect("a");
  Flip("clients.dat", 7, 8);
  EXPECT_EQ(Refusal(),
            "unable to recover client file \"d/clients.dat\": invalid client record type: 9");
}

TEST_F(ClientLogTest, ATornTail) {
  Open();
  Connect("a");
  Disconnect("a");
  CutBy("clients.dat", 1);
  EXPECT_EQ(Refusal(), "unable to recover client file \"d/clients.dat\": unexpected EOF");
  options_.truncate_unexpected_eof = true;
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("a hb"));
}

TEST_F(ClientLogTest, WhatIsCutBehindAHeaderStays) {
  Open();
  Connect("a");
  Disconnect("a");
  CutBy("clients.dat", 3);
  Open();
  EXPECT_THAT(Recovered(), ElementsAre("a hb"));
  EXPECT_EQ(Size("clients.dat"), 4u + 27 + 8);
}

}  // namespace
}  // namespace atrest::store
