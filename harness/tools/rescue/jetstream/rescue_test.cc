// Stores that real servers left and no server opens any more, rescued and read again with the one
// key that is to stand.
#include "harness/tools/rescue/jetstream/rescue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/stores/jetstream/testing/made_stream.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/copies/jetstream/output_check.h"
#include "harness/tools/copies/jetstream/stream_writer.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::rescue {
namespace {

using stores::FoundConsumer;
using stores::FoundMessage;
using stores::MemoryTree;
using stores::NamedKeys;
using stores::jetstream::GoldenJson;
using stores::jetstream::KeyOf;
using stores::jetstream::KeysOf;
using stores::jetstream::kFirstKey;
using stores::jetstream::kGolden;
using stores::jetstream::MadeStream;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

using Sequences = std::map<std::string, std::vector<uint64_t>>;

class Live : public stores::MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    if (message.kind == stores::FoundKind::kMessage && !message.is_deleted)
      sequences[message.stream].push_back(message.sequence);
    return Status();
  }
  Status See(const stores::Unread& unread) override {
    ADD_FAILURE() << unread.file << ": " << unread.why;
    return Status();
  }
  Sequences sequences;
};

std::string PositionOf(const FoundConsumer& consumer) {
  return consumer.stream + " " + consumer.name + " " + std::to_string(consumer.acknowledged) + " " +
         std::to_string(consumer.delivered) + " " + std::to_string(consumer.pending) + " " +
         consumer.remark;
}

// What the server had, as it told clients.
Sequences Truth(const std::string& store) {
  Sequences truth;
  const auto accounts = GoldenJson(store, "expect.json").at("accounts");
  for (const auto& [account, streams] : accounts.items()) {
    for (const auto& [name, stream] : streams.items()) {
      if (stream.at("config").at("storage") != "file") continue;
      for (const auto& message : stream.at("messages"))
        truth[account + "/" + name].push_back(message.at("seq"));
    }
  }
  return truth;
}

class JetstreamRescueTest : public testing::Test {
 protected:
  using Change = std::function<void(MemoryTree&)>;

  // Another copy of a golden store, from which CHANGE takes what is to be lost.
  void Give(
      const std::string& store, const Change& change = [](MemoryTree&) {}) {
    stores::PosixTree disk(kGolden + store + "/store");
    auto tree = std::make_unique<MemoryTree>();
    for (const auto& entry : disk.List().value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored)
        tree->Put(entry.path, disk.Read(entry, 0).value());
    }
    change(*tree);
    trees_.push_back(std::move(tree));
  }

  // A store with STREAM, which must have no index and no consumers, encrypted with KEY.
  void Give(MadeStream stream, const stores::NamedKey& key) {
    JetstreamSealer sealer(key.key, entropy_);
    const auto meta = sealer.NewSeed(stores::Cipher::kAes);
    stream.PutMeta("", "S", std::string(AsText(sealer.Seal(meta, stream.files["meta.inf"]))));
    stream.files["meta.key"] = sealer.KeyFile(meta, "$G", "S");
    for (uint64_t block = 1; stream.files.contains(MadeStream::BlockName(block)); ++block) {
      const std::string number = std::to_string(block);
      const auto seed = sealer.NewSeed(stores::Cipher::kAes);
      stream.files["msgs/" + number + ".key"] = sealer.KeyFile(seed, "$G", "S:" + number);
      stores::jetstream::Decrypt(seed, 0, stream.Block(block));
    }
    MemoryTree& tree = *trees_.emplace_back(std::make_unique<MemoryTree>());
    for (const auto& [path, bytes] : stream.files)
      tree.Put("jetstream/$G/streams/S/" + path, bytes);
  }

  Report Rescue(const NamedKeys& keys) {
    JetstreamRequest request;
    for (const auto& tree : trees_) {
      request.stores.push_back({*tree, tree->List().value(), "", keys});
      request.names.push_back("copy " + std::to_string(request.names.size() + 1));
    }
    if (!keys.empty()) request.standing = {keys.back()};
    request.configurations = configurations_;
    request.has_earlier_key = keys.size() > 1;
    out_ = OutFolder::Make(files_, folder_.path() + "/new").value();
    auto report = JetstreamRescue(request, *out_, entropy_).Run();
    EXPECT_TRUE(report.ok()) << report.status().message();
    if (!report.ok()) return {};
    Read(request.standing);
    return std::move(report).value();
  }

  // As a server with this key sees it.
  void Read(const NamedKeys& keys) {
    stores::PosixTree tree(out_->path());
    const stores::StoreToRead store{tree, tree.List().value(), "", keys};
    if (store.files.empty()) return;
    Live live;
    ASSERT_TRUE(stores::jetstream::IsStore(store.files));
    ASSERT_TRUE(stores::jetstream::ReadStore(store, live).ok());
    sequences_ = live.sequences;
    const auto found = analysis::jetstream::Analyze(store, {}).value();
    is_served_ = found.answer() == analysis::Answer::kSafe;
    for (const auto& stream : found.streams) {
      for (const auto& consumer : stream.consumers) positions_.push_back(PositionOf(consumer));
    }
  }

  env::TemporaryDirectory folder_;
  env::PosixFileSystem files_;
  env::SystemEntropy entropy_;
  std::unique_ptr<OutFolder> out_;
  std::vector<std::unique_ptr<MemoryTree>> trees_;
  std::vector<GivenConfiguration> configurations_;
  Sequences sequences_;
  std::vector<std::string> positions_;
  bool is_served_ = false;
};

const char kOrders[] = "jetstream/$G/streams/ORDERS/";

class RotatedStores : public JetstreamRescueTest,
                      public testing::WithParamInterface<const char*> {};

TEST_P(RotatedStores, HaveTheirConsumersBackUnderTheNewKey) {
  Give(GetParam());
  const Report report = Rescue({KeyOf(kFirstKey), KeysOf(GetParam())[0]});
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_TRUE(is_served_);
  EXPECT_EQ(sequences_, Truth(GetParam()));
  EXPECT_THAT(positions_, ElementsAre("$G/ORDERS DONE 5 5 0 ", "$G/ORDERS IDLE 0 0 0 ",
                                      "$G/ORDERS PEND 1 6 3 ", "$G/WORK W 2 3 1 "));
}

TEST_P(RotatedStores, CanGoBackToTheOldKey) {
  Give(GetParam());
  const Report report = Rescue({KeysOf(GetParam())[0], KeyOf(kFirstKey)});
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_TRUE(is_served_);
  EXPECT_EQ(sequences_, Truth(GetParam()));
  EXPECT_THAT(positions_, SizeIs(4));
}

INSTANTIATE_TEST_SUITE_P(Golden, RotatedStores,
                         testing::Values("2.10.27/rotated", "2.15.1/rotated"));

// The key in meta.key is not the one that the configuration was sealed with.
class OverwrittenKeys : public JetstreamRescueTest,
                        public testing::WithParamInterface<const char*> {};

TEST_P(OverwrittenKeys, TakeTheConfigurationThatIsGiven) {
  Give(GetParam());
  const auto streams = GoldenJson(GetParam(), "expect.json").at("accounts").at("$G");
  for (const char* const name : {"ORDERS", "WORK"}) {
    configurations_.push_back(ReadConfiguration("given.json", streams.at(name).dump(), 10).value());
  }
  const Report report = Rescue(KeysOf(GetParam()));
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_TRUE(is_served_);
  EXPECT_EQ(sequences_, Truth(GetParam()));
  EXPECT_THAT(positions_, SizeIs(4));
}

TEST_P(OverwrittenKeys, AreGuessedFromTheMessagesOtherwise) {
  Give(GetParam());
  const Report report = Rescue(KeysOf(GetParam()));
  EXPECT_FALSE(report.is_all());
  EXPECT_EQ(sequences_, Truth(GetParam()));
  ASSERT_THAT(report.streams, SizeIs(2));
  EXPECT_THAT(report.streams[0].to_check, ElementsAre(HasSubstr("does not rule this guess out")));
  EXPECT_THAT(report.streams[1].to_check, ElementsAre(HasSubstr("`retention: workqueue`")));
  EXPECT_THAT(positions_, SizeIs(4));
}

INSTANTIATE_TEST_SUITE_P(Golden, OverwrittenKeys,
                         testing::Values("2.10.27/upgraded-aes", "2.10.27/killed-early-aes"));

TEST_F(JetstreamRescueTest, WritesNothingWithoutTheRightKey) {
  Give("2.10.27/aes");
  const Report report = Rescue({KeyOf("another")});
  EXPECT_FALSE(report.has_any());
  EXPECT_THAT(report.streams, SizeIs(2));
  EXPECT_THAT(report.streams[0].lost, Contains(HasSubstr("no given key decrypts 1.key")));
  EXPECT_THAT(sequences_, IsEmpty());
}

TEST_F(JetstreamRescueTest, SaysWhichConfigurationsWereNotUsed) {
  Give("2.10.27/plain");
  for (const char* const text : {R"({"name": "ORDERS"})", R"({"name": "orders"})"})
    configurations_.push_back(ReadConfiguration("given.json", text, 10).value());
  const Report report = Rescue({});
  EXPECT_TRUE(report.is_all());
  EXPECT_THAT(report.next, Contains(HasSubstr("the store still has the configuration of ORDERS")));
  EXPECT_THAT(report.next, Contains(HasSubstr("the store has no stream named orders")));
}

TEST_F(JetstreamRescueTest, CutsATornEndAndMakesTheIndexAnew) {
  for (const std::string store : {"2.10.27/aes", "2.15.1/plain", "2.9.10/aes"}) {
    trees_.clear();
    Give(store, [](MemoryTree& tree) {
      const std::string block = std::string(kOrders) + "msgs/1.blk";
      Bytes bytes = tree.At(block);
      bytes.resize(600);
      tree.Put(block, bytes);
      tree.Remove(std::string(kOrders) + "msgs/index.db");
      tree.Remove(std::string(kOrders) + "msgs/1.idx");
    });
    const Report report = Rescue(KeysOf(store));
    EXPECT_TRUE(is_served_) << store;
    const auto& lost = report.streams.at(0).lost;
    EXPECT_THAT(lost, Contains(HasSubstr("1.blk at byte "))) << store;
    EXPECT_THAT(sequences_["$G/ORDERS"], ElementsAre(1, 2, 3, 4, 5)) << store;
    EXPECT_THAT(report.streams.at(0).to_check, Contains(HasSubstr("may have reappeared")));
    EXPECT_EQ(sequences_["$G/WORK"], Truth(store)["$G/WORK"]);
  }
}

TEST_F(JetstreamRescueTest, TurnsBackASingleWrongBitOfWhatIsSealed) {
  for (const std::string store : {"2.10.27/aes", "2.15.1/chacha"}) {
    for (const char* const file :
         {"meta.key", "meta.inf", "msgs/1.key", "obs/PEND/meta.key", "obs/PEND/o.dat"}) {
      trees_.clear();
      positions_.clear();
      Give(store, [&](MemoryTree& tree) {
        Bytes bytes = tree.At(std::string(kOrders) + file);
        bytes.at(33) ^= 0x10;
        tree.Put(std::string(kOrders) + file, bytes);
      });
      const Report report = Rescue(KeysOf(store));
      EXPECT_TRUE(report.is_all()) << store << " " << file << "\n" << PrintReport(report, "new");
      EXPECT_THAT(report.streams.at(0).mended, Contains(HasSubstr("corrected a flipped bit")));
      EXPECT_EQ(sequences_, Truth(store));
      EXPECT_THAT(positions_, Contains("$G/ORDERS PEND 1 6 3 "));
      EXPECT_NE(report.judgement.input.value().answer(), analysis::Answer::kSafe) << file;
    }
  }
}

TEST_F(JetstreamRescueTest, SetsAsideWhatAServerServesOnlyBecauseOfAWrongBit) {
  // The second block evicts message 1 and deletes message 4.
  MadeStream stream(R"("subjects":["a"],"storage":"file","max_msgs":4,)");
  stream.Publish(1, 1, 4);
  stream.Delete(2, 4);
  stream.Publish(2, 5, 6);
  Give(stream, KeyOf(kFirstKey));
  const std::string file = "jetstream/$G/streams/S/msgs/2.key";
  Bytes bytes = trees_.back()->At(file);
  bytes.at(33) ^= 0x10;
  trees_.back()->Put(file, bytes);
  const Report report = Rescue({KeyOf(kFirstKey)});
  EXPECT_THAT(sequences_["$G/S"], ElementsAre(2, 3, 5, 6));
  EXPECT_EQ(report.records().value().removed(), 0U);
  EXPECT_EQ(report.records().value().set_aside, 2U);
  EXPECT_THAT(report.streams.at(0).mended,
              Contains(HasSubstr("set aside 2 messages, sequence 1, 4.")));
}

TEST_F(JetstreamRescueTest, CorrectsOrNamesAPlaintextConfigurationWithAWrongChecksum) {
  const auto rescue = [&](const std::string& file, uint8_t mask) {
    trees_.clear();
    Give("2.9.10/plain", [&](MemoryTree& tree) {
      Bytes bytes = tree.At(kOrders + file);
      bytes.at(14) ^= mask;
      tree.Put(kOrders + file, bytes);
    });
    return Rescue({});
  };
  for (const char* const file : {"meta.inf", "obs/PEND/meta.inf", "obs/PEND/meta.sum"}) {
    const Report report = rescue(file, 1);
    EXPECT_TRUE(report.is_all()) << file;
    EXPECT_THAT(report.streams.at(0).mended, Contains(HasSubstr("corrected a flipped bit")))
        << file;
  }
  EXPECT_THAT(rescue("obs/PEND/meta.inf", 3).streams.at(0).to_check,
              ElementsAre(HasSubstr("the settings of consumer PEND")));
}

TEST_F(JetstreamRescueTest, NamesBlocksWhoseKeyIsLost) {
  const std::string store = "2.10.27/blocks-aes";
  const auto truth = Truth(store);
  std::string folder;
  Give(store, [&](MemoryTree& tree) {
    for (const auto& entry : tree.List().value()) {
      if (entry.path.ends_with("/msgs/2.key") || entry.path.ends_with("/msgs/3.key"))
        folder = entry.path;
    }
    tree.Put(folder, Bytes(10));
  });
  ASSERT_FALSE(folder.empty());
  const Report report = Rescue(KeysOf(store));
  EXPECT_FALSE(report.is_all());
  EXPECT_TRUE(is_served_);
  EXPECT_THAT(report.streams.at(0).lost,
              Contains(HasSubstr("its key file " + folder.substr(folder.size() - 5))));
  EXPECT_LT(sequences_.begin()->second.size(), truth.begin()->second.size());
  EXPECT_FALSE(sequences_.begin()->second.empty());
}

TEST_F(JetstreamRescueTest, KeepsTheConsumersOfAStreamWhoseKeyFilesAreAllEmpty) {
  const std::string store = "2.15.1/aes";
  Give(store, [](MemoryTree& tree) {
    for (const char* key : {"meta.key", "msgs/1.key"}) tree.Put(std::string(kOrders) + key, {});
  });
  EXPECT_FALSE(Rescue(KeysOf(store)).is_all());
  EXPECT_TRUE(is_served_);
  EXPECT_FALSE(sequences_.contains("$G/ORDERS"));
  EXPECT_THAT(positions_, Contains(testing::StartsWith("$G/ORDERS ")));
}

// As a crash or a full disk leaves them: nothing in the file is wrong, it is only too short.
TEST_F(JetstreamRescueTest, SaysWhatAnEmptyBlockHad) {
  for (const std::string store : {"2.10.27/blocks-aes", "2.10.27/blocks-plain", "2.9.10/plain"}) {
    trees_.clear();
    sequences_.clear();
    Give(store, [&](MemoryTree& tree) {
      for (const auto& entry : tree.List().value()) {
        if (entry.path.ends_with("/msgs/1.blk")) tree.Put(entry.path, Bytes());
      }
    });
    const Report report = Rescue(KeysOf(store));
    EXPECT_FALSE(report.is_all()) << PrintReport(report, "new");
    EXPECT_THAT(report.streams.at(0).lost, Contains(HasSubstr("sequence ")));
    EXPECT_THAT(report.streams.at(0).lost, Contains(HasSubstr("the index lists")));
    // A whole copy beside it has them.
    Give(store);
    const Report both = Rescue(KeysOf(store));
    EXPECT_TRUE(both.is_all()) << PrintReport(both, "new");
    EXPECT_EQ(sequences_, Truth(store));
  }
}

TEST_F(JetstreamRescueTest, SaysThatTheFirstBlockIsNotThere) {
  for (const std::string store : {"2.10.27/blocks-plain", "2.9.10/blocks-plain"}) {
    trees_.clear();
    Give(store, [&](MemoryTree& tree) { tree.Remove("jetstream/$G/streams/BLK/msgs/1.blk"); });
    const Report report = Rescue(KeysOf(store));
    EXPECT_FALSE(report.is_all()) << PrintReport(report, "new");
    const auto& stream = report.streams.at(0);
    EXPECT_THAT(stream.lost, Contains(HasSubstr("file is missing")));
  }
}

TEST_F(JetstreamRescueTest, JoinsWhatDamagedCopiesStillHave) {
  for (const std::string store : {"2.10.27/aes", "2.15.1/chacha", "2.9.10/plain"}) {
    trees_.clear();
    for (const size_t at : {20U, 700U, 1650U}) {
      Give(store, [&](MemoryTree& tree) {
        const std::string block = std::string(kOrders) + "msgs/1.blk";
        Bytes bytes = tree.At(block);
        for (size_t i = at; i < at + 30 && i < bytes.size(); ++i) bytes[i] ^= 0x55;
        tree.Put(block, bytes);
      });
    }
    const Report report = Rescue(KeysOf(store));
    EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
    EXPECT_TRUE(is_served_) << store;
    EXPECT_EQ(sequences_, Truth(store)) << store;
  }
}

TEST_F(JetstreamRescueTest, BringsNoMessageBackThatANewerCopyHasDeleted) {
  const std::string store = "2.10.27/aes";
  Give(store);
  Give(store, [](MemoryTree& tree) {
    // As it was before anything was deleted.
    const std::string block = std::string(kOrders) + "msgs/1.blk";
    Bytes bytes = tree.At(block);
    bytes.resize(600);
    tree.Put(block, bytes);
    tree.Remove(std::string(kOrders) + "msgs/index.db");
  });
  const Report report = Rescue(KeysOf(store));
  EXPECT_THAT(report.streams.at(0).lost, IsEmpty()) << PrintReport(report, "new");
  EXPECT_EQ(sequences_, Truth(store));
}

// The states below are those that a kill or a power loss leaves.
TEST_F(JetstreamRescueTest, DropsAnEmptyBlockThatHasNoKeyYet) {
  const std::string store = "2.15.1/aes";
  Give(store, [](MemoryTree& tree) { tree.Put(std::string(kOrders) + "msgs/2.blk", {}); });
  const Report report = Rescue(KeysOf(store));
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_THAT(report.causes, Contains(HasSubstr("began a new block")));
  EXPECT_TRUE(is_served_);
  EXPECT_EQ(sequences_, Truth(store));
}

TEST_F(JetstreamRescueTest, NeverEndsAStreamWithACompressedBlock) {
  const std::string store = "2.15.1/s2-plain";
  const std::string blocks = "jetstream/$G/streams/CMP/msgs/";
  Give(store, [&](MemoryTree& tree) {
    tree.Put(blocks + "5.blk", {});
    tree.Remove(blocks + "index.db");
  });
  const Report report = Rescue({});
  EXPECT_TRUE(is_served_) << PrintReport(report, "new");
  EXPECT_THAT(report.streams.at(0).mended, Contains(HasSubstr("without compression")));
  EXPECT_FALSE(sequences_["$G/CMP"].empty());
}

TEST_F(JetstreamRescueTest, FinishesAnInterruptedEncryption) {
  const std::string store = "2.15.1/plain";
  Give("2.15.1/aes");
  const std::unique_ptr<MemoryTree> encrypted = std::move(trees_.back());
  trees_.clear();
  Give(store, [&](MemoryTree& tree) {
    for (const std::string file : {"meta.key", "msgs/1.key", "obs/PEND/meta.key"})
      tree.Put(kOrders + file, encrypted->At(kOrders + file));
  });
  const Report report = Rescue({KeyOf(kFirstKey)});
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_TRUE(is_served_);
  EXPECT_EQ(sequences_, Truth(store));
  EXPECT_THAT(positions_, Contains("$G/ORDERS PEND 1 6 3 "));
  EXPECT_TRUE(files_.Exists(out_->path() + "/jetstream/$G/streams/WORK/msgs/1.key"));
}

TEST_F(JetstreamRescueTest, RaisesAStreamToAConsumerThatIsAheadOfIt) {
  Give("2.10.27/plain", [](MemoryTree& tree) {
    tree.Put(std::string(kOrders) + "msgs/1.blk", {});
    tree.Remove(std::string(kOrders) + "msgs/index.db");
  });
  const Report report = Rescue({});
  EXPECT_THAT(report.streams.at(0).lost, Contains(HasSubstr("6 messages, sequence 1 to 6")));
  EXPECT_EQ(report.judgement.output->streams.at(0).last_sequence, 6);
  EXPECT_TRUE(is_served_);
}

TEST(RewindTest, ForgetsTheDeliveriesFromItsSequenceOn) {
  StreamCopy copy;
  auto& consumer = copy.files.consumers.emplace_back();
  consumer.name = "C";
  consumer.meta.json = "{}";
  consumer.state = {{1, 1}, {8, 8}, {{2, {2, 0}}, {6, {6, 0}}}, {{6, 1}}};
  const auto rewind = [&](const char* text) {
    EXPECT_TRUE(ApplyRewind(ParseRewind(text).value(), {&copy}, true).ok());
    const auto state = stores::jetstream::ReadConsumerState(consumer.state_bytes).value();
    return std::vector<uint64_t>{state.acknowledged.stream, state.delivered.stream,
                                 state.pending.size(), state.redelivered.size()};
  };
  EXPECT_THAT(rewind("S/C=20"), ElementsAre(1, 8, 2, 1));
  EXPECT_THAT(rewind("$G/S/C=5"), ElementsAre(1, 4, 1, 0));
  EXPECT_THAT(rewind("S/C=1"), ElementsAre(0, 0, 0, 0));
  EXPECT_FALSE(ApplyRewind({"S", "D"}, {&copy}, true).ok());
  for (const char* text : {"S/C", "C=1", "S/C=0", "S/C=-1", "S/C=1x", "S/=1", "S/C="})
    EXPECT_FALSE(ParseRewind(text).ok()) << text;
}

TEST_F(JetstreamRescueTest, WarnsThatARotationMayHaveDeletedTheConsumers) {
  const std::string store = "2.15.1/rotated";
  Give(store, [](MemoryTree& tree) {
    for (const auto& entry : tree.List().value()) {
      if (entry.path.find("/obs/") != std::string::npos) tree.Remove(entry.path);
    }
  });
  const Report report = Rescue({KeyOf(kFirstKey), KeysOf(store)[0]});
  EXPECT_THAT(report.notes, Contains(HasSubstr("has deleted the consumers")));
  EXPECT_TRUE(report.is_all());
}

TEST_F(JetstreamRescueTest, SaysWhatTheLimitsOfAGivenConfigurationRemove) {
  Give("2.10.27/plain", [](MemoryTree& tree) { tree.Remove(std::string(kOrders) + "meta.inf"); });
  configurations_ = {
      ReadConfiguration("given.json", R"({"name": "ORDERS", "max_msgs": 3})", 10).value()};
  const Report report = Rescue({});
  EXPECT_THAT(report.streams.at(0).to_check, Contains(HasSubstr("removes 7 messages")));
  EXPECT_EQ(sequences_, Truth("2.10.27/plain"));
}

TEST_F(JetstreamRescueTest, CopiesTheAccountResolverAndSkipsLeftovers) {
  const std::string store = "2.15.1/plain";
  Give(store, [](MemoryTree& tree) {
    tree.Put("jwt/ACCOUNT.jwt", ToBytes("a token"));
    tree.Put("notes.txt", ToBytes("a note"));
    const Bytes block = tree.At(std::string(kOrders) + "msgs/1.blk");
    tree.Put(std::string(kOrders) + "batches/1Fnvk8Zh/msgs/1.blk", block);
    tree.Put("jetstream/$G/streams/.ORDERS/msgs/1.blk", block);
  });
  const Report report = Rescue({});
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_EQ(sequences_, Truth(store));
  EXPECT_TRUE(files_.Exists(out_->path() + "/jwt/ACCOUNT.jwt"));
  EXPECT_THAT(report.notes, Contains(HasSubstr("were not copied: notes.txt")));
}

TEST_F(JetstreamRescueTest, LeavesAnIndexWithTooManySubjectsToTheServer) {
  out_ = OutFolder::Make(files_, folder_.path() + "/new").value();
  StreamWriter writer(*out_, {kOrders, "$G", "ORDERS"}, nullptr, stores::Cipher::kAes, 1,
                      {.fills_gaps = false, .subject_bytes_max = 200});
  const std::vector<uint64_t> wanted = {1, 4, 9000};
  for (const uint64_t sequence : wanted) {
    FoundMessage message;
    message.sequence = sequence;
    message.subject = "orders." + std::to_string(sequence);
    ASSERT_TRUE(writer.Add(message).ok());
  }
  ASSERT_TRUE(writer.Finish({}, std::nullopt).ok());
  ASSERT_TRUE(PutMetafile(*out_, kOrders, "ORDERS", AsBytes(R"({"name":"ORDERS"})")).ok());
  const StreamCopy copy = ExamineOutput(*out_, nullptr, {}, {}).value().copies.at(0);
  EXPECT_EQ(copy.contents.held, stores::jetstream::Sequences::Of(wanted));
  EXPECT_EQ(copy.files.index->subject_count, 0);
  EXPECT_FALSE(copy.contents.is_settled);
  EXPECT_LT(copy.folder.BlockEntry(1).size, 200);
}

TEST_F(JetstreamRescueTest, PutsALongGapBetweenTwoBlocks) {
  out_ = OutFolder::Make(files_, folder_.path() + "/new").value();
  StreamWriter writer(*out_, {kOrders, "$G", "ORDERS"}, nullptr, stores::Cipher::kAes, 1);
  const std::vector<uint64_t> wanted = {1, 4, 500'000'000'000, 500'000'000'001};
  for (const uint64_t sequence : wanted) {
    FoundMessage message;
    message.sequence = sequence;
    message.subject = "orders.new";
    ASSERT_TRUE(writer.Add(message).ok());
  }
  ASSERT_TRUE(writer.Finish({500'000'000'003, 7}, std::nullopt).ok());
  ASSERT_TRUE(PutMetafile(*out_, kOrders, "ORDERS", AsBytes(R"({"name":"ORDERS"})")).ok());
  Read({});
  EXPECT_EQ(sequences_["$G/ORDERS"], wanted);
  EXPECT_TRUE(is_served_);
  EXPECT_TRUE(files_.Exists(out_->path() + "/" + kOrders + "msgs/2.blk"));
  EXPECT_FALSE(files_.Exists(out_->path() + "/" + kOrders + "msgs/3.blk"));
}

TEST_F(JetstreamRescueTest, MakesOneStoreOfTheNodesOfACluster) {
  for (const std::string store : {"2.10.27/cluster-aes", "2.15.1/cluster-plain"}) {
    trees_.clear();
    Give(store);
    const Report report = Rescue(KeysOf(store));
    EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
    EXPECT_TRUE(is_served_) << store;
    EXPECT_THAT(sequences_, SizeIs(1));
    EXPECT_EQ(sequences_, Truth(store)) << store;
    EXPECT_FALSE(files_.Exists(out_->path() + "/jetstream/$SYS"));
  }
}

TEST_F(JetstreamRescueTest, KeepsRaftGroupsInTheDirectoryOfTheSystemAccount) {
  const std::string store = "2.10.27/cluster-aes";
  Give(store, [](MemoryTree& tree) {
    for (const auto& entry : tree.List().value()) {
      if (entry.kind != stores::TreeEntry::Kind::kStored) continue;
      std::string path = entry.path.substr(sizeof "n1");
      if (const size_t at = path.find("$SYS"); at != std::string::npos) path.replace(at, 4, "OPS");
      if (entry.path.starts_with("n1/")) tree.Put(path, tree.At(entry.path));
      tree.Remove(entry.path);
    }
  });
  const Report report = Rescue(KeysOf(store));
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_TRUE(files_.Exists(out_->path() + "/jetstream/OPS/_js_/_meta_/peers.idx"));
  EXPECT_FALSE(files_.Exists(out_->path() + "/jetstream/$SYS"));
}

TEST_F(JetstreamRescueTest, KeepsWhatIsWholeByteForByte) {
  const std::string store = "2.15.1/s2-aes";
  Give(store);
  const Report report = Rescue(KeysOf(store));
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  size_t blocks = 0;
  for (const auto& entry : trees_[0]->List().value()) {
    if (!entry.path.ends_with(".blk")) continue;
    ++blocks;
    EXPECT_EQ(env::ReadWhole(files_, out_->path() + "/" + entry.path, 1 << 20).value(),
              trees_[0]->At(entry.path));
  }
  EXPECT_GT(blocks, 1);
}

}  // namespace
}  // namespace atrest::rescue
