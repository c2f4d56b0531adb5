// The parts of a restore that need no server. harness/tests/tools/restore_test.py has the others.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "harness/tools/restore/comparison.h"
#include "harness/tools/restore/consumer_check.h"
#include "harness/tools/restore/replica_storage.h"
#include "harness/tools/restore/snapshot_reader.h"
#include "harness/tools/restore/target_image.h"

namespace atrest::restore {
namespace {

using nlohmann::json;

rescue::RecoveredStream StreamToRestore(const std::string& name, const json& config,
                                        const json& consumer = json::object()) {
  rescue::RecoveredStream stream{"A", name};
  stream.contents.configuration = config.dump();
  stream.contents.consumers = {{"C", {}}};
  stream.contents.consumer_configurations["C"] = consumer.dump();
  return stream;
}

Result<backup::StreamImage> ImageOnLevel(const rescue::RecoveredStream& stream, uint64_t api_level,
                                         const std::vector<std::string>& settings = {}) {
  std::vector<std::string> notes;
  return ImageFor(stream, {"", 0, ParseSettings(settings).value()}, {api_level}, notes);
}

TEST(TargetImage, OnlyAnOlderServerGetsAnEmptyBlock) {
  const auto stream = StreamToRestore("S", json::object());
  EXPECT_EQ(ImageOnLevel(stream, 1).value().first_block, backup::StreamImage::FirstBlock::kEmpty);
  EXPECT_EQ(ImageOnLevel(stream, 2).value().first_block, backup::StreamImage::FirstBlock::kNone);
}

TEST(TargetImage, RefusesAFeatureThatTheServerLacksUntilTheUserGivesItUp) {
  const auto stream = StreamToRestore(
      "S",
      {{"allow_atomic", true}, {"allow_msg_ttl", false}, {"metadata", {{"_nats.req.level", "2"}}}},
      {{"priority_groups", {"g"}}});
  EXPECT_TRUE(ImageOnLevel(stream, 2).ok());
  EXPECT_TRUE(ImageOnLevel(stream, 1).status().message().ends_with("--set allow_atomic=null"));
  EXPECT_TRUE(ImageOnLevel(stream, 0, {"allow_atomic=null"})
                  .status()
                  .message()
                  .ends_with("--set consumers.priority_groups=null"));
  const auto image =
      ImageOnLevel(stream, 0, {"allow_atomic=null", "consumers.priority_groups=null"});
  ASSERT_TRUE(image.ok());
  EXPECT_EQ(image.value().config, json({{"name", "S"}, {"metadata", {{"_nats.req.level", "0"}}}}));
  EXPECT_EQ(image.value().consumers.at(0).config, json::object());
}

TEST(TargetImage, RenamesTheSubjectsOfABucketAndLetsConsumersFollowTheReplicas) {
  const auto stream = StreamToRestore("KV_a", {{"subjects", {"$KV.a.>"}}},
                                      {{"filter_subject", "$KV.a.x"}, {"num_replicas", 1}});
  std::vector<std::string> notes;
  const auto image = ImageFor(stream, {"KV_b", 3}, {}, notes).value();
  EXPECT_EQ(image.config, json({{"name", "KV_b"}, {"subjects", {"$KV.b.>"}}, {"num_replicas", 3}}));
  EXPECT_EQ(image.consumers.at(0).config,
            json({{"filter_subject", "$KV.b.x"}, {"num_replicas", 0}}));
  EXPECT_EQ(image.RenamedSubject("$KV.ab.x"), "$KV.ab.x");
}

TEST(TargetImage, NamesTheNewBucketInTheDescriptionsOfObjects) {
  const auto stream = StreamToRestore("OBJ_a", {{"subjects", {"$O.a.C.>", "$O.a.M.>"}}});
  std::vector<std::string> notes;
  const auto image = ImageFor(stream, {"OBJ_b"}, {}, notes).value();
  const std::string info = R"({"bucket":"a","name":"a","options":{"link":{"bucket":"a"}}})";
  stores::FoundMessage message;
  message.payload = AsBytes(info);
  message.subject = "$O.a.M.YQ==";
  EXPECT_EQ(image.RenamedObjectInfo(message),
            R"({"bucket":"b","name":"a","options":{"link":{"bucket":"b"}}})");
  message.subject = "$O.a.C.chunk";
  EXPECT_EQ(image.RenamedObjectInfo(message), std::nullopt);
}

TEST(TargetImage, KeepsAnOlderClusterFromMovingAConsumerThatHasReceivedNothing) {
  auto stream = StreamToRestore("S", {{"num_replicas", 3}}, {{"deliver_policy", "new"}});
  stream.contents.messages.Add(1);
  stream.contents.consumers.at(0).second = {22, 2, 0, 0, 0, 0, 0, 0};
  EXPECT_EQ(ImageOnLevel(stream, 0).value().consumers.at(0).config.at("deliver_policy"), "all");
  EXPECT_EQ(ImageOnLevel(stream, 3).value().consumers.at(0).config.at("deliver_policy"), "new");
}

TEST(TargetImage, LetsEveryReplicaOfAnEmptyMirrorBeginAtItsStartSequence) {
  const json mirror = {{"name", "ORDERS"}, {"opt_start_seq", 47}};
  auto stream = StreamToRestore("S", {{"num_replicas", 3}, {"mirror", mirror}});
  const json state = backup::DescriptionOf(ImageOnLevel(stream, 4).value()).at("state");
  EXPECT_EQ(state.at("last_seq"), 46);
  EXPECT_EQ(state.at("first_seq"), 47);
  stream.contents.last_sequence = 50;
  EXPECT_EQ(ImageOnLevel(stream, 4).value().last_sequence, 50U);
}

TEST(TargetImage, ParsesSettings) {
  const Settings expected = {{"max_age", 129'600'000'000'000},
                             {"subjects", json::array({"old.>"})},
                             {"retention", "limits"},
                             {"max_bytes", 5 << 20}};
  EXPECT_EQ(
      ParseSettings({"max_age=36h", "subjects=old.>", "retention=limits", "max_bytes=5MB"}).value(),
      expected);
  for (const char* word :
       {"max_age", "=1", "max_age=soon", "max_bytes=many", "name=B", "num_replicas=3"})
    EXPECT_FALSE(ParseSettings({word}).ok()) << word;
}

TEST(TargetImage, NoticesSettingsThatAServerHasDropped) {
  const json wanted = {{"compression", "s2"},
                       {"max_msgs", -1},
                       {"sources", {{{"name", "O"}, {"filter_subject", "a"}}}}};
  json actual = wanted;
  actual["max_msgs"] = 7;
  actual["added"] = true;
  EXPECT_TRUE(SettingsNotKept(wanted, actual).empty());
  actual.erase("compression");
  actual["sources"][0].erase("filter_subject");
  EXPECT_EQ(SettingsNotKept(wanted, actual), (std::vector<std::string>{"compression", "sources"}));
}

TEST(RestoredReplicas, MustBeCurrentUnderALeader) {
  json info = {{"cluster", {{"leader", "a"}, {"replicas", {{{"name", "b"}, {"current", true}}}}}}};
  EXPECT_EQ(ReplicasBehind(info), "");
  info["cluster"]["replicas"][0]["lag"] = 4U;
  EXPECT_EQ(ReplicasBehind(info), "has not caught up on b (lag 4)");
  info["cluster"].erase("leader");
  EXPECT_EQ(ReplicasBehind(info), "has no leader");
}

TEST(RestoredReplicas, NeedTheBytesOfEachStreamInFileStorageOnEachNode) {
  json list = json::parse(R"({"total": 2, "streams": [
      {"config": {"storage": "file", "num_replicas": 3}, "state": {"bytes": 815}},
      {"config": {"storage": "memory", "num_replicas": 3}, "state": {"bytes": 7}}]})");
  const json account = {{"storage", 815U}};
  EXPECT_EQ(StorageBalanceOf(account, list).value_or(StorageBalance()).missing(), 2 * 815);
  list["missing"] = {"leaderless"};
  EXPECT_FALSE(StorageBalanceOf(account, list));
}

TEST(RestoredReplicas, AreAwaitedUntilTheAccountStoresAllTheirBytes) {
  using State = CatchUpWatch::State;
  constexpr int64_t kSecond = 1'000'000'000;
  CatchUpWatch quiet(StorageBalance{0, 0}, 0, 30 * kSecond);
  EXPECT_EQ(quiet.Take(StorageBalance{100, 300}, 0), State::kWaiting);
  EXPECT_EQ(quiet.Take(StorageBalance{200, 300}, 25 * kSecond), State::kWaiting);
  EXPECT_EQ(quiet.Take(std::nullopt, 54 * kSecond), State::kWaiting);
  EXPECT_EQ(quiet.Take(StorageBalance{200, 300}, 55 * kSecond), State::kStalled);
  EXPECT_EQ(quiet.Take(StorageBalance{300, 300}, 56 * kSecond), State::kComplete);

  CatchUpWatch in_use(StorageBalance{0, 0}, 0, 0);
  EXPECT_EQ(in_use.Take(StorageBalance{100, 300}, 6 * kSecond), State::kWaiting);
  EXPECT_EQ(in_use.Take(StorageBalance{330, 360}, 12 * kSecond), State::kInconclusive);
  EXPECT_FALSE(in_use.HasEveryReplicaBegun(100, true));
  EXPECT_TRUE(in_use.HasEveryReplicaBegun(400, true));

  CatchUpWatch off_before(StorageBalance{10, 50}, 0, 0);
  EXPECT_EQ(off_before.Take(StorageBalance{310, 350}, 12 * kSecond), State::kInconclusive);
  EXPECT_TRUE(off_before.HasEveryReplicaBegun(1, true));
  // A second run must not excuse the empty replica that the first one has left.
  EXPECT_FALSE(off_before.HasEveryReplicaBegun(40, false));
  EXPECT_TRUE(off_before.HasEveryReplicaBegun(100, false));

  CatchUpWatch unmeasured(std::nullopt, 0, 0);
  EXPECT_EQ(unmeasured.Take(std::nullopt, 12 * kSecond), State::kInconclusive);
  EXPECT_FALSE(unmeasured.HasEveryReplicaBegun(1, true));
  EXPECT_TRUE(unmeasured.HasEveryReplicaBegun(0, true));
}

TEST(MessageDigest, CoversEveryPartOfEveryMessage) {
  const auto digest_of = [](const stores::FoundMessage& first) {
    MessageDigest digest;
    digest.Add(first);
    digest.Add({});
    return digest;
  };
  const std::string large(2000, 'a');
  const std::string other_large = large.substr(1) + "b";
  std::vector<stores::FoundMessage> variants(8);
  variants[1].sequence = 1;
  variants[2].timestamp_ns = 1;
  variants[3].subject = "a";
  variants[4].header = AsBytes(large).first(1);
  variants[5].payload = AsBytes(large).first(1);
  variants[6].payload = AsBytes(large);
  variants[7].payload = AsBytes(other_large);
  for (size_t a = 0; a < variants.size(); ++a) {
    for (size_t b = 0; b < variants.size(); ++b)
      EXPECT_EQ(digest_of(variants[a]) == digest_of(variants[b]), a == b) << a << " " << b;
  }
}

std::string WholeFileAt(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Returns the sequences of the records in SNAPSHOT, which arrives in pieces of 7 bytes.
Result<std::vector<uint64_t>> SequencesInSnapshot(const std::string& stream,
                                                  std::string_view snapshot) {
  std::vector<uint64_t> sequences;
  SnapshotReader reader(stream, [&](const stores::FoundMessage& message) {
    sequences.push_back(message.sequence);
    return Status();
  });
  for (size_t at = 0; at < snapshot.size(); at += 7)
    ATREST_TRY(reader.Add(AsBytes(snapshot.substr(at, 7))));
  ATREST_TRY(reader.Finish());
  return sequences;
}

TEST(SnapshotReader, ReadsWhatRealServersSentAndRefusesHalfOfIt) {
  for (const char* release : {"2.9.10", "2.14.5", "2.15.1"}) {
    size_t read = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(
             std::string("fixtures/jetstream/backups/") + release)) {
      if (entry.path().filename() != "backup.json") continue;
      const json description = json::parse(WholeFileAt(entry.path()));
      const std::string name = description.at("config").at("name");
      const std::string snapshot = WholeFileAt(entry.path().parent_path() / "stream.tar.s2");
      const auto sequences = SequencesInSnapshot(name, snapshot);
      ASSERT_TRUE(sequences.ok()) << entry.path();
      EXPECT_GE(sequences.value().size(), description.at("state").at("messages").get<size_t>());
      read += sequences.value().size();
      EXPECT_FALSE(SequencesInSnapshot(name, snapshot.substr(0, snapshot.size() / 2)).ok());
    }
    EXPECT_GT(read, 0U) << release;
  }
}

}  // namespace
}  // namespace atrest::restore
