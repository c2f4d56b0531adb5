// What is shown of a store of another format than NATS Streaming's: a golden JetStream store, whole
// and damaged.
#include "harness/tools/inspect/found_messages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

namespace atrest::inspect {
namespace {

using nlohmann::json;
using testing::HasSubstr;

class FoundMessagesTest : public testing::Test {
 protected:
  FoundMessagesTest() { Load("plain"); }

  void Load(const std::string& name) {
    tree_ = {};
    stores::PosixTree disk("fixtures/jetstream/2.10.27/" + name + "/store");
    for (const stores::TreeEntry& entry : disk.List().value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored)
        tree_.Put(entry.path, disk.Read(entry, 0).value());
    }
  }

  std::string AsJson(bool with_payloads) {
    std::ostringstream out;
    EXPECT_TRUE(
        PrintStoreAsJson({tree_, tree_.List().value()}, with_payloads, "\"more\": 1", out).ok());
    return out.str();
  }

  std::string AsListing() {
    std::ostringstream out;
    EXPECT_TRUE(ListRecords({tree_, tree_.List().value()}, true, out).ok());
    return out.str();
  }

  stores::MemoryTree tree_;
};

TEST_F(FoundMessagesTest, TheJsonForm) {
  const json shown = json::parse(AsJson(true));
  EXPECT_EQ(shown.at("format"), "atrest-inspect-messages-1");
  EXPECT_EQ(shown.at("store"), "jetstream");
  EXPECT_TRUE(shown.at("damage").empty());
  EXPECT_EQ(shown.at("more"), 1);
  EXPECT_EQ(shown.at("written_by"), "nats-server 2.10");
  EXPECT_EQ(shown.at("streams").size(), 2U);
  const json& first = shown.at("messages")[0];
  EXPECT_EQ(first.at("stream"), "$G/ORDERS");
  EXPECT_EQ(first.at("subject"), "orders.new");
  EXPECT_EQ(first.at("payload"), ToHex(AsBytes("canary-plain-1")));
  EXPECT_EQ(shown.at("messages")[3].at("kind"), "deleted");
  EXPECT_FALSE(json::parse(AsJson(false)).at("messages")[0].contains("payload"));
}

TEST_F(FoundMessagesTest, TheTextForm) {
  EXPECT_THAT(AsListing(), HasSubstr("\"canary-plain-1\""));
}

TEST_F(FoundMessagesTest, WhatNoKeyOpensIsNotCalledEmpty) {
  Load("aes");
  EXPECT_THAT(AsListing(), HasSubstr("the block is encrypted"));
}

TEST_F(FoundMessagesTest, DamageIsSaid) {
  const std::string path = "jetstream/$G/streams/ORDERS/msgs/1.blk";
  Bytes block = tree_.At(path);
  block[30] ^= 1;
  block.resize(block.size() - 1);
  tree_.Put(path, block);
  const std::string text = AsListing();
  EXPECT_THAT(text, HasSubstr("DAMAGED"));
  EXPECT_THAT(text, HasSubstr("bytes are too few for a record"));
  EXPECT_FALSE(json::parse(AsJson(false)).at("damage").empty());
}

}  // namespace
}  // namespace atrest::inspect
