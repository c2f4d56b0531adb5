// Stores that real servers wrote, encrypted and not, single and of clusters, read as
// fixtures/jetstream/*/*/disk.json has them, which another decoder made; and what is left as the
// server itself gave it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include <map>
#include <set>

#include "harness/stores/base64.h"
#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/inspect/jetstream/survey_json.h"

namespace atrest::stores::jetstream {
namespace {

using nlohmann::json;
using testing::IsEmpty;
using testing::SizeIs;

const char* NameOf(FoundKind kind) {
  return kind == FoundKind::kMessage  ? "message"
         : kind == FoundKind::kErased ? "erased"
                                      : "tombstone";
}

// All that a store gives, in the form of disk.json.
class Recorder : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    if (!message.is_right) ++wrong;
    if (!message.is_deleted && message.kind == FoundKind::kMessage)
      live[message.stream].push_back(message.sequence);
    records[message.file].push_back({{"at", message.offset},
                                     {"kind", NameOf(message.kind)},
                                     {"seq", message.sequence},
                                     {"ts", message.timestamp_ns},
                                     {"subject", message.subject},
                                     {"hdrs", ToBase64(message.header)},
                                     {"data", ToBase64(message.payload)}});
    return Status();
  }
  Status See(const Unread& unread) override {
    unreads.push_back(unread);
    return Status();
  }

  std::map<std::string, json> records;  // by file
  std::map<std::string, std::vector<uint64_t>> live;
  std::vector<Unread> unreads;
  size_t wrong = 0;
};

struct ReadAll {
  ReadAll(Tree& tree, const std::string& place, const NamedKeys& keys) {
    const StoreToRead store{tree, tree.List().value(), place, keys};
    EXPECT_TRUE(IsStore(store.files));
    EXPECT_TRUE(ReadStore(store, found).ok());
    std::ostringstream out;
    file_damage = PrintSurvey(store, out).value();
    details = json::parse("{" + out.str() + "}");
  }
  Recorder found;
  std::vector<Unread> file_damage;
  json details;
};

std::string CipherIn(const json& key) {
  return key.is_null() ? "" : key.at("cipher") == "AES" ? "aes" : "chacha";
}

void CompareIndex(const json& index, const json& said) {
  for (const auto& [own, theirs] :
       std::map<std::string, std::string>{{"version", "version"},
                                          {"messages", "msgs"},
                                          {"bytes", "bytes"},
                                          {"first", "first"},
                                          {"first_ns", "first_ts"},
                                          {"last", "last"},
                                          {"last_ns", "last_ts"},
                                          {"last_block", "last_block"},
                                          {"last_hash", "last_checksum"}}) {
    EXPECT_EQ(index.at(own), said.at(theirs)) << own;
  }
  json subjects = json::object();
  for (const json& it : index.at("subjects")) {
    subjects[it.at("subject").get<std::string>()] = {it.at("messages"), it.at("first_block"),
                                                     it.at("last_block")};
  }
  EXPECT_EQ(subjects, said.at("subjects"));
  json blocks = json::array();
  for (const json& it : index.at("blocks")) {
    blocks.push_back({{"index", it.at("block")},
                      {"bytes", it.at("bytes")},
                      {"first", it.at("first")},
                      {"last", it.at("last")},
                      {"deleted", it.at("deleted").at("sequences")}});
    if (index.at("version") < 2) continue;
    blocks.back()["ttls"] = it.at("with_ttl");
    blocks.back()["schedules"] = it.at("scheduled");
  }
  EXPECT_EQ(blocks, said.at("blocks"));
}

void CompareConsumers(const json& stream, const json& said) {
  ASSERT_EQ(stream.at("consumers").size(), said.size());
  for (const json& it : stream.at("consumers")) {
    const json& expected = said.at(it.at("name").get<std::string>());
    const json& key = it.at("meta").at("key");
    if (expected.is_string()) {
      EXPECT_TRUE(key.at("opened_by").is_null());
      continue;
    }
    EXPECT_EQ(CipherIn(key), expected.value("cipher", ""));
    EXPECT_FALSE(it.at("meta").at("config").is_null());
    json pending = json::object();
    json redelivered = json::object();
    for (const json& one : it.at("state").at("pending"))
      pending[std::to_string(one.at("sequence").get<uint64_t>())] = one.at("delivery");
    for (const json& one : it.at("state").at("redelivered"))
      redelivered[std::to_string(one.at("sequence").get<uint64_t>())] = one.at("times");
    const json state{{"ack_floor", it.at("state").at("acknowledged")},
                     {"delivered", it.at("state").at("delivered")},
                     {"pending", pending},
                     {"redelivered", redelivered}};
    EXPECT_EQ(state, expected.at("state"));
  }
}

// The log of block NUMBER in the form of disk.json.
json LogOf(const json& group, uint64_t number) {
  json records = json::array();
  for (const json& it : group.at("log")) {
    if (it.at("block") != number) continue;
    records.push_back({{"at", it.at("offset")},
                       {"kind", it.at("kind")},
                       {"seq", it.at("index")},
                       {"ts", it.at("timestamp_ns")},
                       {"subject", ""},
                       {"hdrs", ""}});
    const json& entry = it.at("entry");
    if (entry.is_null()) continue;
    records.back()["size"] = it.at("size");
    records.back()["append"] = {{"leader", entry.at("leader")},
                                {"term", entry.at("term")},
                                {"commit", entry.at("commit")},
                                {"prev", entry.at("previous")},
                                {"entries", entry.at("types").size()}};
  }
  return records;
}

void CompareGroup(const json& group, const json& said) {
  EXPECT_EQ(group.at("peers"), said.at("peers"));
  EXPECT_EQ(group.at("term"), said.at("term"));
  const auto vote = said.at("vote").get<std::string>();
  EXPECT_EQ(group.at("vote"), vote.substr(0, vote.find('\0')));
  ASSERT_EQ(group.at("snapshots").size(), said.at("snapshots").size());
  for (const json& snapshot : group.at("snapshots")) {
    const json& expected = said.at("snapshots").at(snapshot.at("name").get<std::string>());
    EXPECT_EQ(snapshot.at("term"), expected.at("term"));
    EXPECT_EQ(snapshot.at("index"), expected.at("index"));
    EXPECT_FALSE(snapshot.at("contents").is_null()) << snapshot.at("name");
    const json& data = expected.at("data");
    EXPECT_EQ(snapshot.at("size"),
              data.is_string() ? json(data.get<std::string>().size() / 2) : data);
  }
}

void AddVarint(Bytes& to, uint64_t value) {
  for (; value > 0x7F; value >>= 7) to.push_back(static_cast<uint8_t>(value | 0x80));
  to.push_back(static_cast<uint8_t>(value));
}

// The index of one block as servers before 2.10 wrote it.
std::string HexOf(const json& index) {
  Bytes file = {22, 1};
  for (const char* member : {"messages", "bytes", "first", "first_ns", "last", "last_ns"}) {
    const bool is_signed = std::string_view(member).ends_with("_ns");
    AddVarint(file, index.at(member).get<uint64_t>() * (is_signed ? 2 : 1));
  }
  const json& deleted = index.at("deleted").at("sequences");
  AddVarint(file, deleted.size());
  std::string hex = ToHex(file) + index.at("last_hash").get<std::string>();
  for (const json& sequence : deleted) {
    Bytes one;
    AddVarint(one, sequence.get<uint64_t>() - index.at("first").get<uint64_t>());
    hex += ToHex(one);
  }
  return hex;
}

void CompareBlocks(const json& stream, const json& said, Recorder& found) {
  ASSERT_EQ(stream.at("blocks").size(), said.size());
  for (const json& block : stream.at("blocks")) {
    const auto number = block.at("number").get<uint64_t>();
    const json& expected = said.at(std::to_string(number));
    EXPECT_EQ(block.at("size"), expected.at("size"));
    EXPECT_EQ(CipherIn(block.at("key")), expected.value("cipher", ""));
    EXPECT_EQ(block.at("nonce"), expected.contains("nonce") ? expected.at("nonce") : json());
    EXPECT_EQ(block.at("compressed"), expected.contains("s2"));
    // That decoder shows sealed ones alone.
    if (expected.contains("idx")) {
      EXPECT_EQ(HexOf(block.at("index")), expected.at("idx").get<std::string>());
    }
    const std::string path =
        stream.at("folder").get<std::string>() + "msgs/" + std::to_string(number) + ".blk";
    EXPECT_EQ(stream.contains("log") ? LogOf(stream, number) : found.records[path],
              expected.at("records"))
        << path;
  }
}

// SAID: of one server.
size_t Compare(const std::string& node, const json& said, ReadAll& read) {
  size_t compared = 0;
  for (const auto& [name, expected] : said.items()) {
    const size_t slash = name.rfind('/');
    const bool is_raft = name.find("/_js_/") != std::string::npos;
    const std::string folder = node + "jetstream/" + name.substr(0, slash) +
                               (is_raft ? "" : "/streams") + name.substr(slash) + "/";
    for (const json& stream : read.details.at(is_raft ? "raft_groups" : "streams")) {
      if (stream.at("folder") != folder) continue;
      SCOPED_TRACE(folder);
      ++compared;
      EXPECT_EQ(stream.at("name"), expected.at("name"));
      EXPECT_EQ(stream.at("meta").at("config"), expected.at("config"));
      EXPECT_EQ(stream.at("meta").at("config_of_other_key"),
                expected.contains("meta.inf under another key"));
      const json& meta = stream.at("meta").at("key");
      EXPECT_EQ(expected.contains("meta") ? expected.at("meta").at("cipher") : "", CipherIn(meta));
      CompareBlocks(stream, expected.at("blocks"), read.found);
      const json& index = stream.at("index");
      EXPECT_EQ(index.is_null(), !expected.contains("index.db"));
      if (!index.is_null()) CompareIndex(index, expected.at("index.db"));
      EXPECT_EQ(stream.at("index_in_clear"), expected.contains("index.db in clear"));
      CompareConsumers(stream, expected.at("consumers"));
      if (is_raft) CompareGroup(stream, expected);
    }
  }
  return compared;
}

class GoldenStreamsTest : public testing::TestWithParam<std::string> {};

TEST_P(GoldenStreamsTest, EveryFileIsAsAnotherDecoderHasIt) {
  PosixTree tree(kGolden + GetParam() + "/store");
  ReadAll read(tree, "", KeysOf(GetParam()));
  EXPECT_EQ(read.found.wrong, 0U);
  EXPECT_THAT(read.found.unreads, IsEmpty());
  for (const Unread& unread : read.file_damage) ADD_FAILURE() << unread.file << unread.why;
  const json said = GoldenJson(GetParam(), "disk.json");
  const size_t streams = read.details.at("streams").size() + read.details.at("raft_groups").size();
  size_t compared = 0;
  if (said.contains("n1")) {
    for (const auto& [node, of_node] : said.items()) compared += Compare(node + "/", of_node, read);
  } else {
    compared = Compare("", said, read);
  }
  EXPECT_GT(compared, 0U);
  EXPECT_EQ(compared, streams);
}

TEST_P(GoldenStreamsTest, WhatIsLeftIsWhatTheServerGave) {
  PosixTree tree(kGolden + GetParam() + "/store");
  ReadAll read(tree, "", KeysOf(GetParam()));
  const json expect = GoldenJson(GetParam(), "expect.json");
  size_t compared = 0;
  for (const auto& [account, streams] : expect.at("accounts").items()) {
    for (const auto& [name, stream] : streams.items()) {
      if (stream.at("config").at("storage") == "memory") continue;
      std::vector<uint64_t> expected;
      for (const json& message : stream.at("messages")) expected.push_back(message.at("seq"));
      for (auto& [shown, live] : read.found.live) {
        if (!shown.ends_with("/" + name) || shown.find(account) == std::string::npos) continue;
        ++compared;
        std::ranges::sort(live);
        EXPECT_EQ(live, expected) << shown;
      }
    }
  }
  EXPECT_GT(compared, 0U);
}

INSTANTIATE_TEST_SUITE_P(All, GoldenStreamsTest, testing::ValuesIn(GoldenNames()),
                         [](const auto& info) {
                           std::string name = "V" + info.param;
                           std::ranges::replace_if(
                               name, [](char c) { return c == '.' || c == '/' || c == '-'; }, '_');
                           return name;
                         });

TEST(StreamsTest, AllGoldenStoresAreThere) { EXPECT_THAT(GoldenNames(), SizeIs(47)); }

TEST(StreamsTest, OtherFoldersAreNone) {
  for (const char* path : {"server.dat", "msgs/x.blk", "smsgs/1.blk", "foo/msgs.1.dat", "1.blk"}) {
    MemoryTree tree;
    tree.Put(path, {});
    EXPECT_FALSE(IsStore(tree.List().value())) << path;
  }
}

}  // namespace
}  // namespace atrest::stores::jetstream
