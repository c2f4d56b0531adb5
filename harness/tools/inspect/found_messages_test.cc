// What is shown of a store of another format than NATS Streaming's: a golden JetStream store, whole
// and damaged.
#include "harness/tools/inspect/found_messages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/tools/inspect/jetstream/survey.h"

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

  std::string Print(const FoundOptions& options) {
    const stores::StoreToRead store{tree_, tree_.List().value()};
    std::ostringstream out;
    const auto printed =
        PrintFound(store, stores::jetstream::SurveyStore(store).value(), options, out);
    EXPECT_TRUE(printed.ok());
    summary_ = printed.value();
    return out.str();
  }

  stores::MemoryTree tree_;
  FoundSummary summary_;
};

TEST_F(FoundMessagesTest, TheJsonForm) {
  const json shown = json::parse(Print({true, false, true}));
  EXPECT_EQ(shown.at("format"), "atrest-inspect-messages-1");
  EXPECT_EQ(shown.at("store"), "jetstream");
  EXPECT_TRUE(shown.at("damage").empty());
  EXPECT_EQ(summary_.messages, shown.at("messages").size());
  EXPECT_EQ(shown.at("written_by"), "nats-server 2.10");
  EXPECT_EQ(shown.at("streams").size(), 2U);
  const json& first = shown.at("messages")[0];
  EXPECT_EQ(first.at("stream"), "$G/ORDERS");
  EXPECT_EQ(first.at("subject"), "orders.new");
  EXPECT_EQ(first.at("payload"), ToHex(AsBytes("canary-plain-1")));
  EXPECT_EQ(shown.at("messages")[3].at("kind"), "deleted");
  EXPECT_FALSE(json::parse(Print({true, false, false})).at("messages")[0].contains("payload"));
}

TEST_F(FoundMessagesTest, TheTextForm) {
  const std::string text = Print({});
  EXPECT_THAT(text, HasSubstr("\"$G/ORDERS\"        10        2"));
  EXPECT_THAT(text, HasSubstr("No damage found."));
  EXPECT_THAT(text, HasSubstr("\"$G/ORDERS\"  \"PEND\"               1          6        3"));
  EXPECT_THAT(Print({false, true, true}), HasSubstr("\"canary-plain-1\""));
}

TEST_F(FoundMessagesTest, WhatNoKeyOpensIsNotCalledEmpty) {
  Load("aes");
  EXPECT_THAT(Print({}), HasSubstr("\"$G/ORDERS\"         ?        ?      ?"));
}

TEST_F(FoundMessagesTest, DamageIsSaid) {
  const std::string path = "jetstream/$G/streams/ORDERS/msgs/1.blk";
  Bytes block = tree_.At(path);
  block[30] ^= 1;
  block.resize(block.size() - 1);
  tree_.Put(path, block);
  const std::string text = Print({});
  EXPECT_EQ(summary_.damaged, 2U);
  EXPECT_THAT(text, HasSubstr("the record's checksum is wrong"));
  EXPECT_THAT(text, HasSubstr("bytes are too few for a record"));
  EXPECT_EQ(json::parse(Print({true, false, false})).at("damage").size(), 1U);
}

}  // namespace
}  // namespace atrest::inspect
