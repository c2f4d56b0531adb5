// The analysis of changed copies of real stores. The expectations are what the real releases did
// with such copies.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "harness/tools/analysis/jetstream/testing/analysed_store.h"

namespace atrest::analysis::jetstream {
namespace {

using stores::jetstream::KeyOf;
using stores::jetstream::kFirstKey;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

class JetStreamAnalysisTest : public testing::Test, protected AnalysedStore {
 protected:
  const std::string orders_ = kOrdersFolder;
};

TEST_F(JetStreamAnalysisTest, CountsWhatAHealthyStoreHolds) {
  Load("2.10.27/aes");
  EXPECT_THAT(Problems(), IsEmpty());
  EXPECT_EQ(ToText(found_.releases), "2.10");
  const StreamOutcome& orders = found_.streams.at(0);
  EXPECT_EQ(orders.name, "$G/ORDERS");
  EXPECT_EQ(orders.held, 10U);
  EXPECT_EQ(orders.removed, 2U);
  EXPECT_EQ(orders.last_sequence, 12U);
  EXPECT_EQ(orders.served_at_second_start, 10U);
  EXPECT_LT(orders.first_ns, orders.last_ns);
}

TEST_F(JetStreamAnalysisTest, AnEncryptedStreamWithoutAnIndexLoadsOnlyOnceInSomeReleases) {
  Load("2.10.27/aes");
  Move(orders_ + "msgs/index.db", "");
  for (const char* release : {"2.10.0", "2.11.11", "2.12.3"}) {
    EXPECT_EQ(Problems(release), FindingIds{"stream-key-at-risk"}) << release;
    EXPECT_EQ(found_.streams.at(0).served_at_first_start, 10U);
    EXPECT_EQ(found_.streams.at(0).served_at_second_start, 0U);
  }
  for (const char* release : {"2.11.12", "2.12.4", "2.15.1"}) {
    EXPECT_THAT(Problems(release), IsEmpty()) << release;
  }
  Problems();
  EXPECT_EQ(found_.answer(), Answer::kUnknown);
  EXPECT_THAT(Found("stream-key-at-risk").cause,
              HasSubstr("applies to 2.10.0 to 2.11.11 and 2.12.0 to 2.12.3."));
  Load("2.10.27/plain");
  Move(orders_ + "msgs/index.db", "");
  EXPECT_THAT(Problems(), IsEmpty());
}

TEST_F(JetStreamAnalysisTest, UpgradesAndDowngrades) {
  Load("2.9.10/aes");
  EXPECT_THAT(Problems(), IsEmpty());
  EXPECT_EQ(Problems("2.10.29"), FindingIds{"stream-key-at-risk"});
  EXPECT_THAT(Problems("2.15.1"), IsEmpty());
  EXPECT_EQ(Problems("2.16.0"), FindingIds{"unknown-release"});
  Load("2.10.27/s2-plain");
  EXPECT_THAT(Problems("2.9.10"), Contains("downgrade-compressed"));
  Load("2.10.27/plain");
  EXPECT_THAT(Problems("2.9.10"), Contains("downgrade-tombstones"));
  Move(orders_ + "msgs/index.db", "");
  EXPECT_THAT(Problems("2.9.10"), testing::Not(Contains("damaged-block-index")));
  Load("2.15.1/features-plain");
  EXPECT_THAT(Problems("2.11.17"), Contains("needs-newer-release"));
}

TEST_F(JetStreamAnalysisTest, AnOldReleaseForgetsDeletionsWithTheIndexOfABlock) {
  Load("2.9.10/blocks-plain");
  EXPECT_THAT(Problems(), IsEmpty());
  for (const stores::TreeEntry& entry : tree_.List().value()) {
    if (entry.path.ends_with(".idx")) tree_.Put(entry.path, {});
  }
  EXPECT_THAT(Problems(), Contains("damaged-block-index"));
}

TEST_F(JetStreamAnalysisTest, AnOldReleaseAlwaysHasAnIndexFileForItsLastBlock) {
  Load("2.9.10/plain");
  Move(orders_ + "msgs/1.idx", "");
  EXPECT_EQ(Problems(), FindingIds{"damaged-block-index"});
}

TEST_F(JetStreamAnalysisTest, OldReleasesMistakeATemporaryFileForABlock) {
  Load("2.9.10/plain");
  tree_.Put(orders_ + "msgs/1.blk.tmp", ToBytes("half"));
  EXPECT_EQ(Problems(), FindingIds{"temporary-block"});
  Load("2.10.27/plain");
  tree_.Put(orders_ + "msgs/1.blk.tmp", ToBytes("half"));
  EXPECT_EQ(Problems(), FindingIds{"temporary-block"});
  Move(orders_ + "msgs/index.db", "");
  EXPECT_EQ(Problems("2.10.27"), FindingIds{"temporary-block"});
  EXPECT_THAT(Problems("2.10.28"), IsEmpty());
}

TEST_F(JetStreamAnalysisTest, OnlyTheChecksumRevealsDamageToAPlaintextConsumer) {
  Load("2.9.10/plain");
  Change("obs/PEND/meta.inf", [](Bytes& bytes) { bytes[AsText(bytes).find("explicit")] ^= 1; });
  EXPECT_EQ(Problems(), FindingIds{"changed-consumer"});
  EXPECT_EQ(found_.answer(), Answer::kUnknown);
}

TEST_F(JetStreamAnalysisTest, ADowngradeLosesAConsumerWithALaterPolicy) {
  Load("2.10.27/plain");
  Change("obs/PEND/meta.inf", [](Bytes& bytes) {
    bytes = ToBytes(R"({"priority_policy":"prioritized",)" + std::string(AsText(bytes).substr(1)));
  });
  EXPECT_THAT(Problems("2.11.17"), Contains("needs-newer-release"));
  EXPECT_THAT(Problems("2.12.15"), testing::Not(Contains("needs-newer-release")));
}

TEST_F(JetStreamAnalysisTest, AChecksumMustBeInLowerCase) {
  Load("2.10.27/plain");
  Change("meta.sum", [](Bytes& bytes) { bytes.at(AsText(bytes).find_first_of("abcdef")) ^= 0x20; });
  EXPECT_EQ(Problems(), FindingIds{"interrupted-update"});
}

TEST_F(JetStreamAnalysisTest, ABlockThatIsLostWithItsKeyAndTheIndexLeavesAGap) {
  const std::string blocks = "jetstream/$G/streams/BLK/msgs/";
  Load("2.10.27/blocks-aes");
  Move(blocks + "index.db", "");
  EXPECT_THAT(Problems("2.15.1"), IsEmpty());
  Move(blocks + "4.", "");
  EXPECT_EQ(Problems("2.15.1"), FindingIds{"unexplained-gap"});
}

TEST_F(JetStreamAnalysisTest, AnInterestStreamIsAtRiskWithoutOneOfItsConsumers) {
  Load("2.15.1/plain");
  Change("obs/IDLE/meta.inf", [](Bytes& bytes) { bytes.clear(); });
  EXPECT_EQ(Problems("2.15.1"), FindingIds{"lost-consumer"});
  Configure({{"retention", "interest"}});
  Move(std::string(kOrdersFolder) + "obs/DONE/", "");
  EXPECT_EQ(Problems("2.15.1"), (FindingIds{"lost-consumer", "interest-without-consumer"}));
}

TEST_F(JetStreamAnalysisTest, AStaleTableOfSubjectsMakesALimitUnpredictable) {
  Load("2.9.10/plain");
  Configure({{"max_msgs_per_subject", 1}});
  EXPECT_THAT(Problems("2.9.10"), IsEmpty());
  // One subject with one message, whose sequence is said to be 2. The index also lists message 1.
  tree_.Put(std::string(kOrdersFolder) + "msgs/1.fss",
            ToBytes("\x16\x01\x01\x0Aorders.new\x01\x02\x02"));
  EXPECT_EQ(Problems("2.9.10"), FindingIds{"stale-subject-table"});
}

TEST_F(JetStreamAnalysisTest, AConsumerOfTheLastMessageMayHaveNoPositionYet) {
  Load("2.10.27/plain");
  Move(std::string(kOrdersFolder) + "obs/IDLE/o.dat", "");
  EXPECT_EQ(Problems("2.10.27"), FindingIds{"lost-position"});
  Configure({{"deliver_policy", "last"}, {"filter_subject", nullptr}}, "IDLE");
  EXPECT_THAT(Problems("2.10.27"), IsEmpty());
}

TEST_F(JetStreamAnalysisTest, AShortFileCrashesAServerThatHasThePreviousKey) {
  Load("2.15.1/rotated");
  keys_.insert(keys_.begin(), KeyOf(kFirstKey));
  Change("obs/IDLE/meta.inf", [](Bytes& bytes) { bytes.clear(); });
  EXPECT_TRUE(Problems("2.15.1").contains("consumer-crashes-server"));
}

TEST_F(JetStreamAnalysisTest, KeysThatAreMissingOrWrongLeaveTheAnswerOpen) {
  Load("2.15.1/aes");
  keys_.clear();
  EXPECT_EQ(Problems(), FindingIds{"key-needed"});
  EXPECT_EQ(found_.answer(), Answer::kUnknown);
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, std::nullopt);
  keys_ = {KeyOf("another")};
  EXPECT_EQ(Problems(), FindingIds{"no-key-fits"});
  Load("2.15.1/rotated");
  EXPECT_EQ(Problems(), FindingIds{"locked-consumer"});
  keys_.push_back(KeyOf(kFirstKey));
  EXPECT_EQ(Problems(), FindingIds{"consumer-of-previous-key"});
  EXPECT_EQ(AnswerAboutFiles(found_.findings), Answer::kSafe);
}

TEST_F(JetStreamAnalysisTest, AServerLoadsOnlyTheStreamsOfOneKey) {
  Load("2.15.1/rotated");
  const stores::NamedKeys both = {KeyOf(kFirstKey), keys_.at(0)};
  stores::MemoryTree rotated = tree_;
  Load("2.15.1/aes");
  Move("jetstream/$G/streams/WORK/", "");
  for (const stores::TreeEntry& entry : rotated.List().value()) {
    if (entry.path.contains("/WORK/m")) tree_.Put(entry.path, rotated.At(entry.path));
  }
  EXPECT_EQ(Problems(), FindingIds{"other-key"});
  keys_ = both;
  EXPECT_EQ(Problems(), FindingIds{"wrong-key"});
}

TEST_F(JetStreamAnalysisTest, StreamsThatAServerDoesNotFind) {
  const auto problems_after_move = [&](const std::string& from, const std::string& to) {
    Load("2.15.1/aes");
    Move(from, to);
    return Problems();
  };
  EXPECT_EQ(problems_after_move(orders_, "jetstream/$G/streams/ORDERS.bak/"),
            FindingIds{"renamed-stream"});
  EXPECT_THAT(problems_after_move(orders_, "jetstream/$G/streams/SALES/"),
              Contains("renamed-stream"));
  EXPECT_EQ(problems_after_move("jetstream/$G/", "jetstream/A/"), FindingIds{"renamed-account"});
  EXPECT_EQ(problems_after_move("jetstream/", "jetstream/jetstream/"),
            FindingIds{"misplaced-stream"});
  EXPECT_EQ(problems_after_move("jetstream/$G/", "$G/"), FindingIds{"misplaced-stream"});
  EXPECT_EQ(problems_after_move(orders_ + "meta.inf", orders_ + "META.INF"),
            FindingIds{"renamed-files"});
  EXPECT_THAT(problems_after_move("jetstream/", "node/jetstream/"), IsEmpty());
}

TEST_F(JetStreamAnalysisTest, EachMissingFileHasItsOwnFinding) {
  for (const auto& [file, id] : {std::pair{"meta.inf", "lost-configuration"},
                                 {"meta.sum", "missing-checksum"},
                                 {"meta.key", "interrupted-rotation"},
                                 {"msgs/1.blk", "missing-messages"},
                                 {"msgs/1.key", "lost-block-key"},
                                 {"msgs/", "no-blocks"},
                                 {"obs/PEND/meta.inf", "lost-consumer"},
                                 {"obs/PEND/meta.key", "lost-consumer"},
                                 {"obs/PEND/meta.sum", "missing-checksum"},
                                 {"obs/PEND/o.dat", "lost-position"}}) {
    Load("2.15.1/aes");
    Move(orders_ + file, "");
    EXPECT_THAT(Problems(), Contains(id)) << file;
    EXPECT_EQ(found_.answer(), Answer::kNotSafe) << file;
    EXPECT_THAT(Found(id).command, HasSubstr("atrest rescue")) << file;
  }
}

TEST_F(JetStreamAnalysisTest, DamageThatCostsNothingIsOnlyNoted) {
  Load("2.15.1/aes");
  Change("msgs/index.db", [](Bytes& bytes) { bytes[30] ^= 1; });
  Change("obs/PEND/meta.sum", [](Bytes& bytes) { bytes[3] ^= 1; });
  tree_.Put(orders_ + "msgs/1.blk.tmp", ToBytes("half"));
  tree_.Put("notes.txt", ToBytes("text"));
  EXPECT_THAT(Problems("2.15.1"), IsEmpty());
  EXPECT_EQ(Found("damaged-index").file, orders_ + "msgs/index.db");
  EXPECT_EQ(Found("foreign-file").file, "notes.txt");
  tree_.Put(orders_ + "msgs/new.format", ToBytes("data"));
  EXPECT_EQ(Problems("2.15.1"), FindingIds{"unknown-file"});
  EXPECT_EQ(AnswerAboutFiles(found_.findings), Answer::kUnknown);
}

TEST_F(JetStreamAnalysisTest, ARebuiltIndexCutsABlockOffAtItsDamage) {
  Load("2.15.1/plain");
  Change("msgs/1.blk", [](Bytes& bytes) { bytes[30] ^= 1; });
  EXPECT_EQ(Problems(), FindingIds{"damaged-block"});
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, 9U);
  Move(orders_ + "msgs/index.db", "");
  EXPECT_THAT(Problems("2.15.1"), Contains("behind-damage"));
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, 0U);
}

TEST_F(JetStreamAnalysisTest, AConsumerAheadOfItsStreamShowsALoss) {
  Load("2.10.27/plain");
  Change("msgs/1.blk", [](Bytes& bytes) { bytes.clear(); });
  Move(orders_ + "msgs/index.db", "");
  EXPECT_EQ(Problems("2.12.15"), (FindingIds{"consumer-ahead", "messages-behind-consumer"}));
  EXPECT_EQ(Problems("2.14.5"), FindingIds{"messages-behind-consumer"});
}

TEST_F(JetStreamAnalysisTest, ExpiredMessagesAreNamedButSafe) {
  Load("2.15.1/plain");
  Configure({{"max_age", 3'600'000'000'000}});
  request_.question.now_ns = INT64_MAX / 2;
  EXPECT_THAT(Problems(), IsEmpty());
  EXPECT_EQ(Found("expired").messages, 10U);
  EXPECT_THAT(Found("expired").command, HasSubstr("atrest export"));
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, 0U);
}

TEST_F(JetStreamAnalysisTest, ConfigurationsThatAServerRefuses) {
  const auto problems_with = [&](const nlohmann::json& patch, const std::string& consumer = "") {
    Load("2.15.1/plain");
    Configure(patch, consumer);
    return Problems("2.15.1");
  };
  EXPECT_EQ(problems_with({{"retention", "Limits"}}), FindingIds{"invalid-configuration"});
  EXPECT_EQ(problems_with({{"storage", "memory"}}), FindingIds{"invalid-configuration"});
  EXPECT_EQ(problems_with({{"subjects", {"work", "work.>"}}}), FindingIds{"overlapping-subjects"});
  EXPECT_EQ(problems_with({{"colour", "red"}}), FindingIds{"needs-newer-release"});
  EXPECT_THAT(problems_with({{"colour", "red"}, {"metadata", {{"_nats.req.level", "5"}}}}),
              IsEmpty());
  EXPECT_EQ(problems_with({{"retention", "workqueue"}}), FindingIds{"refused-consumer"});
  EXPECT_EQ(problems_with({{"metadata", {{"_nats.req.level", "9"}}}}, "PEND"),
            FindingIds{"needs-newer-release"});
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, 0U);
}

TEST_F(JetStreamAnalysisTest, TheLimitsAndAccountsOfTheServer) {
  Load("2.10.27/plain");
  Configure({{"max_bytes", 5000}});
  Config().max_file_store = 6000;
  EXPECT_THAT(Problems(), IsEmpty());
  Config().max_file_store = 4000;
  EXPECT_EQ(Problems(), FindingIds{"over-configured-limit"});
  EXPECT_THAT(Problems("2.12.5"), IsEmpty());
  Config().max_ack_pending = 1;
  EXPECT_EQ(Problems("2.12.5"), FindingIds{"refused-consumer"});
  Config().accounts["A"].has_jetstream = true;
  EXPECT_EQ(Problems(), FindingIds{"account-gone"});
  Config().accounts["A"].max_store = 5000;
  Problems();
  EXPECT_TRUE(PreventsStart(found_.findings));
}

TEST_F(JetStreamAnalysisTest, TheKeysOfTheServer) {
  Load("2.15.1/aes");
  keys_.clear();
  Config();
  EXPECT_THAT(Problems(), Contains("key-not-configured"));
  Config().encryption = {"another", {}, "aes"};
  EXPECT_THAT(Problems(), Contains("wrong-key"));
  Config().encryption = {kFirstKey, {}, "aes"};
  EXPECT_THAT(Problems(), IsEmpty());
  Config().encryption = {"another", kFirstKey, "aes"};
  EXPECT_EQ(Problems("2.14.5"), FindingIds{"rotation-loses-consumer"});
  EXPECT_EQ(Found("rotation-loses-consumer").effect, Effect::kDeleted);
}

TEST_F(JetStreamAnalysisTest, ConversionsThatDestroyBlocks) {
  Load("2.10.27/s2-plain");
  Config().encryption.key = "a key";
  EXPECT_EQ(Problems("2.11.6"), (FindingIds{"compressed-conversion", "subject-misindexed"}));
  EXPECT_EQ(Problems("2.11.7"), FindingIds{"subject-misindexed"});
  // A stream that never had a message has an empty block.
  for (const char* store : {"2.15.1/plain", "2.15.1/aes"}) {
    Load(store);
    Config().encryption.key = kFirstKey;
    Move(orders_ + "obs/", "");
    Move(orders_ + "msgs/index.db", "");
    Change("msgs/1.blk", [](Bytes& bytes) { bytes.clear(); });
    EXPECT_EQ(Problems("2.14.5"), FindingIds{"empty-block-conversion"}) << store;
    EXPECT_THAT(Problems("2.12.15"), IsEmpty()) << store;
  }
}

}  // namespace
}  // namespace atrest::analysis::jetstream
