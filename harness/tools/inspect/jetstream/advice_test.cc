// What is said of a store, against what servers did with it: fixtures/jetstream/*/*/expect.json.
#include "harness/tools/inspect/jetstream/advice.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/inspect/jetstream/survey.h"

namespace atrest::stores::jetstream {
namespace {

using testing::HasSubstr;

constexpr char kNewKey[] = "golden-key-2 with a longer text, 48 bytes in all!!";

class AdviceTest : public testing::Test {
 protected:
  Survey Read(const std::string& store, const NamedKeys& keys) {
    PosixTree tree(kGolden + store + "/store");
    const StoreToRead read{tree, tree.List().value(), "", keys};
    const Survey survey = SurveyStore(read).value();
    text_.clear();
    for (const Said& said : survey.says) text_ += said.about + ": " + said.text + "\n";
    EXPECT_EQ(text_.find("golden-key"), std::string::npos) << text_;
    return survey;
  }

  static NamedKey Named(const std::string& key, bool is_exact = true) {
    return {"key 1", Secret(AsBytes(key)), is_exact};
  }

  std::string text_;
};

// A server of the version that wrote the store, with the same settings, showed all of it or not.
TEST_F(AdviceTest, WhatItsOwnServerShows) {
  size_t visits = 0;
  for (const std::string& name : GoldenNames()) {
    const auto expect = GoldenJson(name, "expect.json");
    const std::string version = name.substr(0, name.find('/'));
    NamedKeys keys;
    if (expect.at("setting").contains("key")) keys = {Named(expect.at("setting").at("key"))};
    const Survey survey = Read(name, keys);
    if (name.ends_with("/rotated")) {  // its consumers were lost before
      EXPECT_FALSE(survey.is_served);
      continue;
    }
    for (const auto& visit : expect.at("opening")) {
      if (visit.at("by") != "nats-server " + version || visit.at("as") != "same") continue;
      ++visits;
      const std::string gives = visit.at("gives").dump();
      const bool gives_all = gives.find("\"all\"") != std::string::npos;
      EXPECT_EQ(survey.is_served, gives_all) << name << " " << gives;
      EXPECT_EQ(text_.find("would deliver all messages") != std::string::npos, gives_all) << text_;
    }
  }
  EXPECT_GT(visits, 40U);
}

TEST_F(AdviceTest, EachTroubleWithKeysIsToldApart) {
  EXPECT_FALSE(Read("2.10.27/aes", {}).is_served);
  EXPECT_THAT(text_, HasSubstr("Keys: No key was given"));
  EXPECT_TRUE(Read("2.10.27/aes", {Named("another")}).is_locked);
  EXPECT_THAT(text_, HasSubstr("Key 1 decrypts none of the key files"));
  EXPECT_THAT(text_, HasSubstr("most versions DELETE the stream's messages"));
  // A key file with a line end, and what it may stand for.
  const NamedKeys readings = {Named(std::string(kFirstKey) + "\n"), Named(kFirstKey, false)};
  const Survey misread = Read("2.10.27/aes", readings);
  EXPECT_FALSE(misread.is_served);
  EXPECT_TRUE(misread.is_misread);
  EXPECT_THAT(text_, HasSubstr("Key 1 decrypts none of the key files"));
  EXPECT_THAT(text_, HasSubstr("Key 1, decrypts all of the key files"));
  EXPECT_THAT(text_, HasSubstr("treats every byte as part of the key"));
  Read("2.15.1/rotated", {Named(kNewKey)});
  EXPECT_THAT(text_, HasSubstr("add the previous key"));
  const Survey both = Read("2.15.1/rotated", {Named(kNewKey), Named(kFirstKey)});
  EXPECT_THAT(text_, HasSubstr("Recreate the consumers at the positions"));
  for (const FoundConsumer& consumer : both.consumers) EXPECT_EQ(consumer.remark, "");
}

// As damage.json of the golden stores has it: what a server does with a bad key file.
TEST_F(AdviceTest, DamagedAndMissingKeyFiles) {
  PosixTree disk(std::string(kGolden) + "2.10.27/aes/store");
  const std::string key = "jetstream/$G/streams/ORDERS/msgs/1.key";
  for (const size_t size : {SIZE_MAX, size_t{0}, size_t{63}}) {
    MemoryTree tree;
    for (const TreeEntry& entry : disk.List().value()) {
      if (entry.kind != TreeEntry::Kind::kStored) continue;
      if (entry.path != key) {
        tree.Put(entry.path, disk.Read(entry, 0).value());
      } else if (size != SIZE_MAX) {
        tree.Put(entry.path, Bytes(size));
      }
    }
    const StoreToRead read{tree, tree.List().value(), "", {Named(kFirstKey)}};
    const Survey survey = SurveyStore(read).value();
    EXPECT_FALSE(survey.is_served);
    ASSERT_EQ(survey.damage.size(), 1U);
    EXPECT_EQ(survey.damage[0].file, key);
    std::string server;
    size_t copies = 0;
    for (const Said& said : survey.says) {
      server += said.about == "Server" ? said.text : "";
      copies += said.text.starts_with("Back up the store") ? 1 : 0;
    }
    EXPECT_EQ(copies, 1U);
    EXPECT_THAT(server, HasSubstr("DELETES any message block whose key file is damaged"));
  }
}

TEST_F(AdviceTest, TrapsOfVersions) {
  const NamedKeys keys = {Named(kFirstKey)};
  Read("2.9.10/killed-aes", keys);
  EXPECT_THAT(text_, HasSubstr("load this store only ONCE"));
  Read("2.10.27/killed-early-aes", keys);
  EXPECT_THAT(text_, HasSubstr("can no longer load these streams"));
  Read("2.10.27/s2-plain", {});
  EXPECT_THAT(text_, HasSubstr("lose compressed message blocks"));
  Read("2.15.1/s2-plain", {});
  EXPECT_EQ(text_.find("lose compressed message blocks"), std::string::npos);
}

}  // namespace
}  // namespace atrest::stores::jetstream
