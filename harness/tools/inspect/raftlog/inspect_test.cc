// The inspector of Raft directories against what the real server wrote, and against damage.
#include "harness/stores/raftlog/inspect.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/tools/inspect/raftlog/text.h"
#include "reference/env/fixed_env.h"
#include "reference/env/mem_file_system.h"
#include "reference/raftlog/raft_log.h"
#include "reference/raftlog/testing/golden_cluster.h"

namespace atrest::inspect {
namespace {

using nlohmann::json;
using raftlog::GoldenNodes;

constexpr char kDirectory[] = "gold";

json ExpectationOf(const std::string& node) {
  const Bytes text = raftlog::ReadGolden(std::string(raftlog::kGoldenClusters) + "/" +
                                         node.substr(0, node.find('/')) + "/expect.json");
  return json::parse(text.begin(), text.end());
}

stores::Secret KeyOf(const std::string& node) {
  const std::string key = ExpectationOf(node).at("keys").at(node.substr(node.find('/') + 1));
  return stores::Secret(AsBytes(key));
}

// Copies NODE's Raft directory to kDirectory.
void LoadNode(const std::string& node, env::FileSystem& files) {
  const std::string root(kDirectory);
  ATREST_CHECK(files.MakeDirectories(root).ok());
  ATREST_CHECK(env::WriteWhole(files, root + "/raft.log", raftlog::GoldenRaftLog(node)).ok());
  for (const std::string& name : raftlog::GoldenSnapshots(node)) {
    const std::string to = root + "/snapshots/" + name;
    const auto from = raftlog::GoldenRaftDirectory(node) / "snapshots" / name;
    ATREST_CHECK(files.MakeDirectories(to).ok());
    for (const char* file : {"/meta.json", "/state.bin"}) {
      ATREST_CHECK(
          env::WriteWhole(files, to + file, raftlog::ReadGolden(from.string() + file)).ok());
    }
  }
}

RaftInspection InspectNode(const std::string& node, bool keep_payloads = true) {
  env::MemFileSystem files;
  LoadNode(node, files);
  return InspectRaft(files, kDirectory, {KeyOf(node)}, keep_payloads).value();
}

std::string RaftTextOf(env::FileSystem& files) {
  RaftReader log = RaftReader::Open(files, kDirectory, {}).value();
  std::ostringstream out;
  PrintRaftText(log, out);
  return out.str();
}

std::string RaftTextOf(const std::string& node) {
  env::MemFileSystem files;
  LoadNode(node, files);
  return RaftTextOf(files);
}

// What entries say is held to the real server's by harness/stores/raftlog, and the JSON of every
// golden node by second_opinion_test.py.
TEST(RaftInspectTest, GoldenNodesAreWhole) {
  for (const std::string& node : GoldenNodes()) {
    const RaftInspection inspection = InspectNode(node);
    EXPECT_TRUE(inspection.damage.empty()) << node;
    EXPECT_TRUE(inspection.nonce_reuse.empty()) << node;
    for (const StoredEntry& entry : inspection.entries) {
      EXPECT_EQ(entry.operation.has_value(), entry.type == stores::EntryType::kCommand) << node;
    }
  }
}

TEST(RaftInspectTest, PlaintextLingersInFreePages) {
  const RaftInspection inspection = InspectNode("one-node-mixed/a", false);
  size_t readable = 0;
  for (const RaftFreePage& page : inspection.free_pages) {
    for (const StoredEntry& entry : page.entries) {
      readable += entry.operation && !entry.cipher ? 1 : 0;
    }
  }
  EXPECT_GT(readable, 0u);
  const std::string text = RaftTextOf("one-node-mixed/a");
  EXPECT_NE(text.find("in PLAINTEXT and "), text.npos) << text;
  EXPECT_NE(text.find("Publish channel=\"foo\" id=4 sequences=1 sizes=7"), text.npos) << text;
}

TEST(RaftInspectTest, Snapshots) {
  const RaftInspection inspection = InspectNode("three-nodes-snapshot/b", false);
  ASSERT_EQ(inspection.snapshots.size(), 1u);
  EXPECT_TRUE(inspection.snapshots[0].crc_ok);
  EXPECT_EQ(inspection.snapshots[0].state->channels[0].last, 28u);
  EXPECT_NE(RaftTextOf("three-nodes-snapshot/b").find("channel \"foo\" id 4, 1 to 28"),
            std::string::npos);
}

TEST(RaftInspectTest, DamagedSnapshotsAreSaid) {
  env::MemFileSystem files;
  LoadNode("three-nodes-snapshot/a", files);
  const std::string name = raftlog::GoldenSnapshots("three-nodes-snapshot/a")[0];
  const std::string path = "gold/snapshots/" + name;
  ASSERT_TRUE(env::WriteWhole(files, path + "/state.bin", AsBytes("cut")).ok());
  RaftInspection inspection = InspectRaft(files, kDirectory, {}).value();
  ASSERT_EQ(inspection.snapshots.size(), 1u);
  EXPECT_FALSE(inspection.snapshots[0].crc_ok);
  EXPECT_FALSE(inspection.snapshots[0].state.has_value());
  ASSERT_EQ(inspection.damage.size(), 1u);
  EXPECT_EQ(inspection.damage[0].file, "snapshots/" + name + "/state.bin");
  ASSERT_TRUE(env::WriteWhole(files, path + "/meta.json", AsBytes("{")).ok());
  inspection = InspectRaft(files, kDirectory, {}).value();
  EXPECT_TRUE(inspection.snapshots.empty());
  EXPECT_EQ(inspection.damage[0].why, "it is not valid snapshot metadata");
}

// Every byte of a page changed: a report, with what is beside the damage.
TEST(RaftInspectTest, ReadingGoesOnBesideDamage) {
  env::MemFileSystem files;
  LoadNode("one-node-many/a", files);
  const RaftInspection whole = InspectRaft(files, kDirectory, {}).value();
  const Bytes log = raftlog::GoldenRaftLog("one-node-many/a");
  size_t damaged = 0;
  size_t partial = 0;
  for (size_t at = 0; at < log.size(); at += 997) {
    Bytes changed = log;
    changed[at] ^= static_cast<uint8_t>(1u << at % 8);
    ASSERT_TRUE(env::WriteWhole(files, "gold/raft.log", changed).ok());
    const RaftInspection inspection = InspectRaft(files, kDirectory, {}).value();
    EXPECT_LE(inspection.entries.size(), whole.entries.size());
    damaged += inspection.damage.empty() ? 0 : 1;
    partial += !inspection.damage.empty() && inspection.entries.size() > 100 ? 1 : 0;
  }
  EXPECT_GT(damaged, 5u);
  EXPECT_GT(partial, 0u);
  ASSERT_TRUE(env::WriteWhole(files, "gold/raft.log", ByteView(log).first(100)).ok());
  EXPECT_FALSE(InspectRaft(files, kDirectory, {}).value().damage.empty() &&
               InspectRaft(files, kDirectory, {}).value().entries.empty());
}

TEST(RaftInspectTest, NodesWithTheirOwnKeysAgree) {
  std::vector<NamedLog> nodes;
  for (const char* name : {"a", "b", "c"}) {
    const std::string node = std::string("three-nodes-own-keys/") + name;
    env::MemFileSystem files;
    LoadNode(node, files);
    nodes.push_back({name, RaftReader::Open(files, kDirectory, {KeyOf(node)}).value()});
  }
  EXPECT_EQ(RaftDifferences(nodes), "");
}

// A log without encryption that holds ENTRIES, in kDirectory.
void MakeLog(env::FileSystem& files, const std::vector<raftlog::LogEntry>& entries,
             uint64_t deleted_to = 0) {
  env::FixedClock clock;
  env::SeededEntropy entropy(1);
  LogBuffer log;
  ATREST_CHECK(files.MakeDirectories(kDirectory).ok());
  auto raft = raftlog::RaftLog::Open({files, clock, entropy}, log, "gold/raft.log", {}).value();
  ATREST_CHECK(raft->StoreLogs(entries).ok());
  if (deleted_to > 0) ATREST_CHECK(raft->DeleteRange(0, deleted_to).ok());
}

TEST(RaftInspectTest, DifferencesAreFoundAcrossPages) {
  std::vector<NamedLog> nodes;
  for (const std::string name : {"a", "b", "c"}) {
    std::vector<raftlog::LogEntry> entries;
    for (uint64_t index = name == "b" ? 3 : 1; index <= 60; ++index) {
      const uint64_t term = name == "b" && index == 40 ? 3 : 2;
      if (name != "c" || index != 50)
        entries.push_back({index, term, raftlog::LogType::kCommand, Bytes(300, 8), {}, {}});
    }
    env::MemFileSystem files;
    MakeLog(files, entries);
    nodes.push_back({name, RaftReader::Open(files, kDirectory, {}).value()});
    EXPECT_GT(nodes.back().log.part_count(), 2U);
  }
  EXPECT_EQ(RaftDifferences(nodes),
            "  index 40: b differs from a\n  index 50: c does not have this entry\n");
}

TEST(RaftInspectTest, RepeatedNoncesAreFound) {
  const crypto::Secret key(AsBytes("k"));
  std::vector<raftlog::LogEntry> entries;
  for (const uint64_t index : std::initializer_list<uint64_t>{5, 6, 7}) {
    // The first two begin at the same nonce.
    crypto::Envelope envelope(crypto::Cipher::kAes, crypto::DeriveRaftKey(key),
                              crypto::NonceSequence({}, index / 7));
    entries.push_back({index,
                       2,
                       raftlog::LogType::kCommand,
                       envelope.Seal(Bytes(9, static_cast<uint8_t>(index))),
                       {},
                       {}});
  }
  env::MemFileSystem files;
  MakeLog(files, entries);
  const RaftInspection inspection =
      InspectRaft(files, kDirectory, {stores::Secret(key.view())}).value();
  ASSERT_EQ(inspection.nonce_reuse.size(), 1u);
  EXPECT_EQ(inspection.nonce_reuse[0].indexes, (std::vector<uint64_t>{5, 6}));
  EXPECT_NE(RaftTextOf(files).find("REUSED NONCES: 1"), std::string::npos);
}

// A small log is inline in the root page, and lingers in the pages that were the root.
TEST(RaftInspectTest, DeletedEntriesOfAnInlineBucketLinger) {
  env::MemFileSystem files;
  MakeLog(files, {{1, 2, raftlog::LogType::kCommand, *FromHex("080742040a026d65"), {}, {}}}, 1);
  const RaftInspection inspection = InspectRaft(files, kDirectory, {}).value();
  EXPECT_TRUE(inspection.entries.empty());
  ASSERT_EQ(inspection.free_pages.size(), 1u);
  EXPECT_NE(RaftTextOf(files).find("Disconnect client=\"me\""), std::string::npos);
}

TEST(RaftInspectTest, OnlyARaftDirectoryIsOne) {
  env::MemFileSystem files;
  EXPECT_FALSE(IsRaftDirectory(files, kDirectory));
  EXPECT_EQ(InspectRaft(files, kDirectory, {}).status().code(), Code::kNotFound);
  LoadNode("one-node-mixed/a", files);
  EXPECT_TRUE(IsRaftDirectory(files, kDirectory));
}

}  // namespace
}  // namespace atrest::inspect
