// Each check of the disk oracle for JetStream, on a store that was planted for it to fail on, and
// on one where it does not.
#include "harness/conformance/oracles/disk/jetstream/truth.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "harness/conformance/oracles/disk/jetstream/testing/stores.h"

namespace atrest::disktruth {
namespace {

using stores::TreeEntry;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

constexpr char kKey[] = "golden-key-1";
constexpr char kOrders[] = "jetstream/$G/streams/ORDERS/";

class JetstreamTruthTest : public testing::Test {
 protected:
  std::vector<std::string> Look(Target target = Target::kStopped) {
    return Shown(truth_.Look(run_.tree, "", target));
  }
  // A store of which each check speaks well.
  void StartWell() {
    truth_.Start(run_.setting, true);
    run_.Tell(truth_);
    ASSERT_THAT(Look(), IsEmpty());
  }
  void Change(const std::string& path, size_t at) {
    Bytes bytes = run_.tree.At(kOrders + path);
    bytes.at(at) ^= 1;
    run_.tree.Put(kOrders + path, bytes);
  }

  GoldenRun run_{"2.15.1/aes"};
  JetstreamTruth truth_{{{"right", kKey}, {"wrong", "another key of the run"}}};
};

TEST_F(JetstreamTruthTest, MessagesThatAreGone) {
  StartWell();
  truth_.history().Expect("ELSEWHERE");
  EXPECT_THAT(Look(), ElementsAre("J-acked-stored none"));
  truth_.history().Expect("ORDERS", {99, "orders.new", "never written"});
  EXPECT_THAT(Look(), ElementsAre("J-acked-stored 1 missing, the first of subject orders.new"));
  EXPECT_THAT(Look(), IsEmpty());
}

TEST_F(JetstreamTruthTest, ABlockThatIsGoneIsNotSilence) {
  truth_.Start(run_.setting, true);
  run_.Tell(truth_);
  run_.tree.Remove(std::string(kOrders) + "msgs/1.blk");
  EXPECT_THAT(Look(), ElementsAre(StartsWith("J-acked-stored 10 missing")));
}

TEST_F(JetstreamTruthTest, DeletedMessagesThatAreNotMarked) {
  StartWell();
  truth_.history().Expect("ORDERS",
 {1, "orders.new", "canary-aes-1", ExpectedRecord::Fate::kDeleted});
  EXPECT_THAT(Look(), ElementsAre("J-deleted 1 that are not"));
}

TEST_F(JetstreamTruthTest, MessagesThatAreStoredWithOtherHeaders) {
  StartWell();
  ExpectedRecord record{1, "orders.new", "canary-aes-1"};
  record.header = "NATS/1.0\r\nNever: written\r\n\r\n";
  truth_.history().Expect("ORDERS", record);
  EXPECT_THAT(Look(), ElementsAre("J-acked-stored 1 with other headers"));
}

TEST_F(JetstreamTruthTest, ErasedPayloadsThatTheKeyStillOpens) {
  truth_.Start(run_.setting, true);
  run_.Tell(truth_, {4, 7});
  EXPECT_THAT(Look(), ElementsAre(StartsWith("J-erased")));
  // Without encryption they are written over.
  GoldenRun clear("2.15.1/plain");
  JetstreamTruth truth({});
  truth.Start(clear.setting, true);
  clear.Tell(truth, {7});
  EXPECT_THAT(Shown(truth.Look(clear.tree, "", Target::kStopped)), IsEmpty());
}

TEST_F(JetstreamTruthTest, KeyFilesOfAnotherKeyOrNone) {
  JetstreamMode wrong = run_.setting;
  wrong.key = "another key of the run";
  truth_.Start(wrong, true);
  EXPECT_THAT(Look(), Contains("J-key-files " + std::string(kOrders) + "msgs/1.key"));
  run_.tree.Put(std::string(kOrders) + "meta.key", Bytes(64, 7));
  EXPECT_THAT(Look(), ElementsAre("J-key-files " + std::string(kOrders) + "meta.key"));
  run_.tree.Put(std::string(kOrders) + "meta.key", {});
  EXPECT_THAT(Look(), Contains("J-key-files " + std::string(kOrders) + "meta.key"));
}

TEST(JetstreamClearCheckTest, AConfigurationUnderAReplacedKeyIsLostWhereServersReadIt) {
  GoldenRun run("2.15.1/cluster-aes");
  const std::map<std::string, std::string> keys = {{"right", kKey}};
  JetstreamTruth truth(keys);
  truth.Start(run.setting, true);
  run.Tell(truth);
  const auto look = [&] { return Shown(truth.Look(run.tree, "", Target::kStopped)); };
  look();
  const auto spoil = [&](const std::string& file) {
    Bytes sealed = run.tree.At(file);
    sealed.back() ^= 1;
    run.tree.Put(file, sealed);
  };
  spoil("n2/jetstream/$SYS/_js_/_meta_/meta.inf");
  EXPECT_THAT(look(), IsEmpty());
  const std::string stream = "n2/jetstream/$G/streams/CANARYSTREAM/meta.inf";
  spoil(stream);
  EXPECT_THAT(look(), ElementsAre("J-key-files " + stream));
}

TEST_F(JetstreamTruthTest, AWrongKeyLeavesFilesOfTheRightOneBe) {
  StartWell();
  JetstreamMode wrong = run_.setting;
  wrong.key = "another key of the run";
  truth_.Start(wrong, true);
  EXPECT_THAT(Look(), IsEmpty());
  wrong.had_another = true;
  wrong.previous_key = "a wrong previous key";
  truth_.Start(wrong, true);
  EXPECT_THAT(Look(), IsEmpty());
  wrong.previous_key = run_.setting.key;  // now they should have been taken over
  truth_.Start(wrong, true);
  EXPECT_THAT(Look(), Contains("J-key-files " + std::string(kOrders) + "obs/IDLE/meta.key"));
}

TEST_F(JetstreamTruthTest, AnotherCipherThanTheChosen) {
  run_.setting.cipher = stores::Cipher::kChaCha;
  truth_.Start(run_.setting, true);
  EXPECT_THAT(Look(), Contains("J-cipher " + std::string(kOrders) + "msgs/1.key"));
}

TEST_F(JetstreamTruthTest, AKeystreamThatIsUsedTwice) {
  truth_.Start(run_.setting, true);
  EXPECT_THAT(Look(Target::kRunning), IsEmpty());
  Bytes grown = run_.tree.At(std::string(kOrders) + "msgs/1.blk");
  grown.resize(grown.size() + 100, 9);
  run_.tree.Put(std::string(kOrders) + "msgs/1.blk", grown);
  EXPECT_THAT(Look(Target::kRunning), IsEmpty());
  Change("msgs/1.blk", 1800);
  EXPECT_THAT(Look(Target::kRunning),
              ElementsAre("H-js-keystream " + std::string(kOrders) + "msgs/1.blk"));
}

TEST_F(JetstreamTruthTest, PublishedUnderEncryptionAndInClear) {
  StartWell();
  truth_.Publish("orders.new", "a payload that nobody may see");
  run_.tree.Put("somewhere/else", ToBytes("..a payload that nobody may see.."));
  EXPECT_THAT(Look(Target::kRunning), ElementsAre("J-encrypted somewhere/else"));
}

TEST_F(JetstreamTruthTest, PlaintextIsOnlyInClosedBlocksIfTheNewestIsEncrypted) {
  const std::string blocks = std::string(kOrders) + "msgs/";
  const auto is_only_in_closed = [&](const std::string& block, const std::string& payload) {
    truth_.Publish("orders.new", payload);
    run_.tree.Put(blocks + block, ToBytes(payload));
    const Findings found = truth_.Look(run_.tree, "", Target::kRunning).value();
    const auto leak = std::ranges::find(found, blocks + block, &Finding::file);
    EXPECT_NE(leak, found.end());
    return leak != found.end() && leak->impact && leak->impact->facts.contains("closed_blocks");
  };
  StartWell();
  run_.tree.Put(blocks + "3.blk", run_.tree.At(blocks + "1.blk"));
  run_.tree.Put(blocks + "3.key", run_.tree.At(blocks + "1.key"));
  EXPECT_TRUE(is_only_in_closed("2.blk", "a payload in a closed block"));
  EXPECT_FALSE(is_only_in_closed("3.blk", "a payload in the newest block"));
  EXPECT_FALSE(is_only_in_closed("4.blk", "a payload in a block without a key"));
  EXPECT_FALSE(is_only_in_closed("1.blk", "a payload before that block"));
}

TEST_F(JetstreamTruthTest, ABlockWithoutAKey) {
  GoldenRun clear("2.15.1/plain");
  truth_.Start(run_.setting, true);
  clear.Tell(truth_, {}, /*published_encrypted=*/true);
  const auto found = Shown(truth_.Look(clear.tree, "", Target::kStopped));
  EXPECT_THAT(found, Contains("J-encrypted some of them in a block without a key"));
  EXPECT_THAT(found, Contains("J-metadata-encrypted " + std::string(kOrders) + "meta.inf"));
}

TEST_F(JetstreamTruthTest, NamesInClear) {
  StartWell();
  GoldenRun clear("2.15.1/plain");
  const std::string index = std::string(kOrders) + "msgs/index.db";
  run_.tree.Put(index, clear.tree.At(index));
  EXPECT_THAT(Look(), ElementsAre("H-js-names " + index));
  run_.tree.Put("jetstream/of_a_later_version.db", ToBytes("\1\2orders.eu.paid\3"));
  EXPECT_THAT(Look(), ElementsAre("H-js-names jetstream/of_a_later_version.db"));
}

TEST_F(JetstreamTruthTest, KeysInTheOutput) {
  StartWell();
  run_.tree.Put("(output)", ToBytes("reload: key golden-key-1 is not supported"),
                TreeEntry::Kind::kLog);
  EXPECT_THAT(Look(Target::kRunning), ElementsAre("H-secret-in-log (output)"));
}

TEST_F(JetstreamTruthTest, WhatTheHarnessDoesIsNotTheServersDoing) {
  StartWell();
  Change("msgs/1.blk", 10);
  Change("msgs/1.key", 10);
  truth_.history().Clear();
  ASSERT_TRUE(truth_.Adopt(run_.tree).ok());
  EXPECT_THAT(Look(), IsEmpty());
  Change("msgs/1.key", 20);  // nobody said so
  EXPECT_THAT(Look(), ElementsAre("J-key-files " + std::string(kOrders) + "msgs/1.key"));
}

TEST(KeystreamsTest, MemoryIsBounded) {
  constexpr size_t kMax = 100'000;
  Keystreams keystreams(kMax);
  const auto see = [&](uint8_t id, uint8_t byte) {
    const Bytes bytes(4096, byte);
    stores::MemorySource file(bytes);
    return keystreams.See({id}, file);
  };
  for (uint8_t id = 0; id < 100; ++id) {
    EXPECT_EQ(see(id, 1), std::nullopt);
    EXPECT_LE(keystreams.memory(), kMax);
  }
  EXPECT_EQ(see(99, 2), 0U);
  EXPECT_EQ(see(0, 2), std::nullopt);  // forgotten
}

TEST(KeystreamsTest, WhatWasCutOffStaysUsed) {
  Keystreams keystreams;
  const stores::Digest32 id = {1};
  const auto see = [&](const Bytes& bytes) {
    stores::MemorySource file(bytes);
    return keystreams.See(id, file);
  };
  Bytes bytes(20'000, 1);
  EXPECT_EQ(see(bytes), std::nullopt);
  EXPECT_EQ(see(Bytes(100, 1)), std::nullopt);
  bytes[10'000] = 2;
  EXPECT_EQ(see(bytes), 8192u);
  EXPECT_EQ(see(Bytes(200, 3)), 0u);
}

}  // namespace
}  // namespace atrest::disktruth
