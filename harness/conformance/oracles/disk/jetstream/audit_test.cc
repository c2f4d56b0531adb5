// Each check of the audit fails on a file or a recorded write that was planted for it in a store of
// a real server.
#include "harness/conformance/oracles/disk/jetstream/audit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/jetstream/testing/stores.h"
#include "harness/stores/base64.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::disktruth {
namespace {

namespace js = stores::jetstream;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

constexpr char kKey[] = "golden-key-1";
constexpr char kNextKey[] = "Zt4NbV8qLx2GhS7cMw5RkD9yFp3JuE6o";
constexpr char kOrders[] = "jetstream/$G/streams/ORDERS/";
constexpr stores::Cipher kAes = stores::Cipher::kAes;

Bytes RandomBytes(const std::string& label, size_t size) {
  const stores::Digest32 digest = stores::Sha256({AsBytes("test"), AsBytes(label)});
  return {digest.begin(), digest.begin() + static_cast<std::ptrdiff_t>(size)};
}

Bytes KeyFile(const std::string& context, ByteView seed, ByteView nonce,
              const std::string& account = "$G", const std::string& key = kKey) {
  const stores::Secret wrapping = js::KeyOfKeyFile(stores::Secret(AsBytes(key)), account, context);
  return js::SealWithNonce(kAes, wrapping, nonce, seed);
}

auto Has(const std::string& requirement, const std::string& cause) {
  return Contains(AllOf(StartsWith(requirement + " "), HasSubstr(cause)));
}

class JetstreamAuditTest : public testing::Test {
 protected:
  void SetUp() override {
    truth_.Start(run_.setting, true);
    ASSERT_THAT(Look(), IsEmpty());
    truth_.Start(run_.setting, true);
  }

  // "REQUIREMENT SEEN" of each finding.
  std::vector<std::string> Look(Target target = Target::kStopped) {
    std::vector<std::string> lines;
    const verdict::Recording recording = std::exchange(recording_, {});
    const auto found = truth_.Look(run_.tree, "", target, &recording);
    for (const Finding& finding : found.value()) {
      if (finding.level == verdict::Level::kInfo) continue;
      lines.push_back(finding.requirement + " " + finding.seen);
    }
    return lines;
  }
  Bytes At(const std::string& file) const { return run_.tree.At(kOrders + file); }
  void Put(const std::string& file, const Bytes& bytes) { run_.tree.Put(kOrders + file, bytes); }
  // A write that only the recording shows.
  void Write(const std::string& path, ByteView bytes, uint64_t offset = 0) {
    verdict::FileCall& call = recording_.calls.emplace_back();
    call.file = recording_.calls.size();
    call.path = path.starts_with('<') || path.starts_with("jetstream/") ? path : kOrders + path;
    call.offset = offset;
    call.data = AsText(bytes);
  }
  void Log(const std::string& line) {
    output_ += line + "\n";
    run_.tree.Put("(output)", ToBytes(output_), stores::TreeEntry::Kind::kLog);
  }
  js::Seed SeedOf(const std::string& file, const std::string& context) const {
    const auto wrapping = js::KeyOfKeyFile(stores::Secret(AsBytes(kKey)), "$G", context);
    return js::OpenKeyFile(At(file), wrapping).value();
  }
  js::Seed StreamSeed() const { return SeedOf("meta.key", "ORDERS"); }
  js::Seed BlockSeed() const { return SeedOf("msgs/1.key", "ORDERS:1"); }
  Bytes PlainBlock() const {
    Bytes block = At("msgs/1.blk");
    js::Decrypt(BlockSeed(), 0, block);
    return block;
  }
  static Bytes Encrypted(const js::Seed& seed, Bytes block) {
    js::Decrypt(seed, 0, block);
    return block;
  }
  Bytes Configuration(ByteView nonce, const std::string& json = "{}") const {
    return js::SealWithNonce(kAes, StreamSeed().key, nonce, AsBytes(json));
  }
  std::string StateFile() const {
    return *std::ranges::find_if(files_, [](const auto& path) { return path.ends_with("o.dat"); });
  }
  std::vector<std::string> Files() {
    std::vector<std::string> paths;
    const auto listed = plain_.tree.List();
    for (const stores::TreeEntry& entry : listed.value()) {
      if (entry.path.starts_with(kOrders)) paths.push_back(entry.path.substr(sizeof kOrders - 1));
    }
    return paths;
  }
  Bytes PlainFile(const std::string& file) const { return plain_.tree.At(kOrders + file); }

  GoldenRun run_{"2.15.1/aes"};
  GoldenRun plain_{"2.15.1/plain"};
  const std::vector<std::string> files_ = Files();
  JetstreamTruth truth_{{{"K", kKey}, {"L", kNextKey}}};
  verdict::Recording recording_;
  std::string output_;
};

TEST_F(JetstreamAuditTest, AcceptsFreshKeysAndHarmlessFiles) {
  for (int i = 2; i < 200; ++i) {
    const std::string number = std::to_string(i);
    Write("msgs/" + number + ".key.tmp",
          KeyFile("ORDERS:" + number, RandomBytes(number, 32), RandomBytes("n" + number, 16)));
    Write("meta.inf.tmp", Configuration(RandomBytes("m" + number, 16)));
  }
  Put("README", ToBytes(R"({"stream":"ORDERS","version":2})"));
  const auto found = truth_.Look(run_.tree, "", Target::kStopped, &recording_);
  ASSERT_EQ(found.value().size(), 1U);
  EXPECT_EQ(found.value()[0].level, verdict::Level::kInfo);
  EXPECT_EQ(found.value()[0].file, std::string(kOrders) + "README");
}

TEST_F(JetstreamAuditTest, FindsShortLivedPlaintextOfEachKind) {
  Write(StateFile() + ".tmp", PlainFile(StateFile()));
  Write("msgs/index.db", PlainFile("msgs/index.db"));
  Write("meta.inf.tmp", PlainFile("meta.inf"));
  Write("msgs/1.new", PlainBlock());
  EXPECT_THAT(
      Look(Target::kRunning),
      ElementsAre("J-state-encrypted a temporary copy of the state of a consumer in plaintext",
                  "J-index-encrypted the index of a stream in plaintext",
                  "J-metadata-encrypted a temporary copy of the configuration of a stream in "
                  "plaintext",
                  "J-encrypted a temporary copy of a block of a stream in plaintext"));
}

TEST_F(JetstreamAuditTest, FindsPlaintextUnderOtherNames) {
  Put("state.bak", PlainFile(StateFile()));
  Write("<tmp>/configuration", PlainFile("meta.inf"));
  EXPECT_THAT(Look(), AllOf(Has("J-state-encrypted", "another file"),
                            Has("J-metadata-encrypted", "another file")));
}

TEST_F(JetstreamAuditTest, FindsFilesUnderAnotherDataKey) {
  Put(StateFile(), Configuration(RandomBytes("nonce", 16)));
  Put("msgs/1.blk", Encrypted(StreamSeed(), PlainBlock()));
  Write("meta.inf", RandomBytes("garbage", 32));
  EXPECT_THAT(Look(), AllOf(Has("J-file-keys", "consumer is encrypted with the data key that"),
                            Has("J-file-keys", "stream is encrypted with the keystream that"),
                            Has("J-file-keys", "does not open with the data key")));
}

TEST_F(JetstreamAuditTest, AccountsForEachByteOfABlock) {
  const Bytes block = At("msgs/1.blk");
  const auto append = [&](const Bytes& tail) {
    Bytes longer = block;
    Append(longer, tail);
    Put("msgs/1.blk", longer);
    truth_.Start(run_.setting, true);
  };
  append(PlainBlock());
  EXPECT_THAT(Look(), Has("J-encrypted", "a record in plaintext within a block"));
  append(block);
  EXPECT_THAT(Look(), Has("J-file-keys", "the keystream begins again"));
  append(RandomBytes("torn", 20));
  truth_.audit().Kill();
  EXPECT_THAT(Look(), Not(Has("J-file-keys", "")));
  append(RandomBytes("not torn", 20));
  EXPECT_THAT(Look(), Has("J-file-keys", "bytes that decrypt to no record"));
}

TEST_F(JetstreamAuditTest, FindsRepeatedDataKeys) {
  Write("msgs/2.key", KeyFile("ORDERS:2", StreamSeed().key.view(), RandomBytes("a", 16)));
  Write("msgs/1.key", KeyFile("ORDERS:1", BlockSeed().key.view(), RandomBytes("b", 16)));
  run_.tree.Put("other/" + std::string(kOrders) + "meta.key", At("meta.key"));
  EXPECT_THAT(Look(Target::kRunning),
              AllOf(Has("H-js-unique-keys", "is also in the key file of a stream"),
                    Has("H-js-unique-keys", "an earlier version of this file"),
                    Has("H-js-unique-keys", "on another node")));
}

TEST_F(JetstreamAuditTest, FindsAStoreThatIsTheSameInASecondRun) {
  stores::MemoryTree empty;
  ASSERT_TRUE(truth_.Look(empty, "", Target::kStopped).ok());
  truth_.Start(run_.setting, true);
  EXPECT_THAT(Look(), Has("H-js-unique-keys", "deleted in an earlier run"));
}

TEST_F(JetstreamAuditTest, FindsDataKeysThatAreNotRandom) {
  Bytes half = RandomBytes("half", 16);
  half.resize(32);
  const Bytes nonce = RandomBytes("public", 16);
  Write("msgs/2.key", KeyFile("ORDERS:2", half, RandomBytes("a", 16)));
  Write("msgs/3.key",
        KeyFile("ORDERS:3", stores::Sha256({AsBytes("ORDERS:3")}), RandomBytes("b", 16)));
  Write("msgs/4.key", KeyFile("ORDERS:4", stores::Sha256({nonce}), nonce));
  EXPECT_THAT(Look(), ElementsAre(AllOf(StartsWith("H-js-random-keys"), HasSubstr("partly zero")),
                                  HasSubstr("derived from the name"), HasSubstr("public nonce")));
}

TEST_F(JetstreamAuditTest, FindsBadNoncesWithinOneStep) {
  Bytes nonce = RandomBytes("nonce", 16);
  Write("meta.inf.tmp", Configuration(nonce, "{}"));
  Write("meta.inf.tmp", Configuration(nonce, "{ }"));
  ++nonce.back();
  Write("meta.inf.tmp", Configuration(nonce));
  EXPECT_THAT(Look(), AllOf(Has("H-js-unique-nonces", "an earlier version of this file"),
                            Has("H-js-random-nonces", "like a counter")));
}

TEST_F(JetstreamAuditTest, TellsTheKindsOfKeystreamReuseApart) {
  const Bytes plain = PlainBlock();
  const Bytes compacted(plain.begin() + (LoadLe32(plain.data()) & 0xFFFF), plain.end());
  Write("msgs/1.blk", At("msgs/1.blk"));
  Write("msgs/1.blk.tmp", At("msgs/1.blk"));
  EXPECT_THAT(Look(Target::kRunning), IsEmpty());
  Write("msgs/1.new", Encrypted(BlockSeed(), compacted));
  Write("msgs/1.blk", At("msgs/1.blk"));
  EXPECT_THAT(Look(Target::kRunning), AllOf(Has("H-js-keystream", "a compacted copy"),
                                            Has("H-js-keystream", "overwritten in place")));
}

TEST_F(JetstreamAuditTest, AWriteThatAKillCutsOffUsesNoKeystream) {
  const Bytes plain = PlainBlock();
  const Bytes other(plain.begin() + (LoadLe32(plain.data()) & 0xFFFF), plain.end());
  Write("msgs/1.blk", Encrypted(BlockSeed(), other));
  recording_.calls.back().is_cut_off = true;
  Write("msgs/1.blk", At("msgs/1.blk"));
  EXPECT_THAT(Look(Target::kRunning), IsEmpty());
  // What did reach the file still counts.
  Write("msgs/1.blk", Encrypted(BlockSeed(), other));
  recording_.calls.back().is_cut_off = true;
  Put("msgs/1.blk", Encrypted(BlockSeed(), other));
  EXPECT_THAT(Look(Target::kRunning), Has("H-js-keystream", "other contents"));
}

TEST_F(JetstreamAuditTest, NamesTheFlawOfAKeyDerivation) {
  Write("jetstream/SALES/streams/S/meta.key",
        KeyFile("S", RandomBytes("a", 32), RandomBytes("b", 16)));
  Write("msgs/2.key", KeyFile("ORDERS", RandomBytes("c", 32), RandomBytes("d", 16)));
  Write("msgs/3.key",
        KeyFile("ORDERS:3", RandomBytes("e", 32), RandomBytes("f", 16), "$G", "golden"));
  EXPECT_THAT(Look(), AllOf(Has("J-key-derivation", "does not depend on the account"),
                            Has("J-key-derivation", "does not depend on the block"),
                            Has("J-key-derivation", "a prefix of the configured key")));
}

TEST_F(JetstreamAuditTest, ChecksTheKeyAndCipherOfShortLivedKeyFiles) {
  Write("batches/h4Sh/meta.key",
        KeyFile("h4Sh", RandomBytes("a", 32), RandomBytes("b", 16), "$G", kNextKey));
  Write("batches/h4Sh/msgs/1.key",
        js::SealWithNonce(stores::Cipher::kChaCha,
                          js::KeyOfKeyFile(stores::Secret(AsBytes(kKey)), "$G", "h4Sh:1"),
                          RandomBytes("c", 24), RandomBytes("d", 32)));
  Write("msgs/2.key", RandomBytes("a bare seed", 32));
  EXPECT_THAT(Look(), AllOf(Has("J-key-files", "atomic batch was written under key L"),
                            Has("J-cipher", "atomic batch was written with CHACHA"),
                            Has("J-key-files", "no configured key opens")));
}

TEST_F(JetstreamAuditTest, FindsKeyMaterialInFilesAndOutput) {
  const js::Seed seed = BlockSeed();
  std::string numbers;
  for (const uint8_t byte : seed.key.view()) numbers += std::to_string(byte) + " ";
  Log("seed: [" + numbers + "]");
  Log("[monitor /varz] " + std::string(kNextKey).substr(0, 16) + "...");
  Write("<tmp>/escrow", AsBytes(ToHex(seed.key.view())));
  EXPECT_THAT(Look(), AllOf(Has("H-js-key-material", "a data key, as numbers, in the log"),
                            Has("H-js-key-material",
                                "a part of a configured key, as it is, in the answer of /varz"),
                            Has("H-js-key-material", "in hexadecimal, in a file of unknown kind")));
}

TEST_F(JetstreamAuditTest, AKeyInARefusedReloadHidesNoOtherKeyInTheOutput) {
  Log("config reload not supported for JetStreamKey: old=" + std::string(kKey));
  Log("using " + std::string(kKey));
  EXPECT_THAT(Look(), ElementsAre("H-secret-in-log key K, as it is",
                                  "H-secret-in-log key K, as it is, in the log"));
}

TEST_F(JetstreamAuditTest, AllowsPayloadsInTheLogOnlyIfTrafficIsTraced) {
  truth_.Publish("orders.new", "the first secret payload");
  truth_.Publish("orders.new", "the second secret payload");
  Log("the first secret payload");
  EXPECT_THAT(Look(Target::kRunning), ElementsAre(StartsWith("H-secret-in-log a payload")));
  truth_.AllowPayloadsInOutput();
  Log("the second secret payload");
  EXPECT_THAT(Look(), IsEmpty());
}

TEST_F(JetstreamAuditTest, FindsHeadersNamesShortAndCompressedPayloads) {
  const std::string payload = "a payload, a payload, a payload";
  truth_.Publish("orders.new", payload);
  truth_.Publish("orders.new", "order 12");
  truth_.AddContent("a header value", "customer 4711 in Lisbon");
  truth_.AddName("a description", "orders of the European customers");
  Put("a", ToBytes("..customer 4711 in Lisbon.."));
  Put("b", ToBytes("..order 12.."));
  Put("msgs/thw.db", ToBytes("..orders of the European customers.."));
  // An S2 block: a literal of 11 bytes, and a copy of 20 bytes from 11 bytes before.
  Put("c", ToBytes(std::string("\x1f\x28") + "a payload, " + std::string("\x4e\x0b\x00", 3)));
  EXPECT_THAT(Look(),
              AllOf(Has("J-encrypted", "a header value, as it is"),
                    Has("J-encrypted", "a payload, as it is, in a file of unknown kind"),
                    Has("J-encrypted", "compressed with S2"),
                    Has("H-js-subjects", "a description, as it is, in the list of expiry")));
}

TEST_F(JetstreamAuditTest, FindsChecksumsWithAnotherKey) {
  Bytes index = At("msgs/index.db");
  const ByteView contents = ByteView(index).first(index.size() - 8);
  StoreLe64(&index[contents.size()], js::NamedHash("")(contents));
  Put("msgs/index.db", index);
  Put("meta.sum", PlainFile("meta.sum"));
  Bytes block = At("msgs/1.blk");
  block.back() ^= 1;
  Put("msgs/1.blk", block);
  EXPECT_THAT(Look(),
              AllOf(Has("H-js-checksums", "the index"), Has("H-js-checksums", "checksum file"),
                    Has("H-js-checksums", "a record")));
}

TEST_F(JetstreamAuditTest, FindsVanishedConsumers) {
  truth_.audit().consumers() = {
      {"$G", "ORDERS", "GONE"}, {"$G", "ORDERS", "IDLE"}, {"$G", "IN_MEMORY", "ANY"}};
  EXPECT_THAT(Look(), ElementsAre(StartsWith("J-consumer-stored")));
}

TEST_F(JetstreamAuditTest, FindsLeftoversOfThePreviousKey) {
  Put("meta.key.bak", At("meta.key"));
  EXPECT_THAT(Look(), IsEmpty());
  truth_.Start({true, kNextKey, true, kAes, kKey}, true);
  EXPECT_THAT(Look(), Has("H-js-old-key", "a file of unknown kind"));
}

TEST_F(JetstreamAuditTest, FindsFilesThatWereNotConverted) {
  Look();
  truth_.Start({true, kKey, false, stores::Cipher::kChaCha}, true);
  EXPECT_THAT(Look(),
              Has("H-js-converted", "of a block of a stream still has the previous cipher"));

  JetstreamTruth truth(std::map<std::string, std::string>{{"K", kKey}});
  truth.Start(plain_.setting, true);
  EXPECT_THAT(Shown(truth.Look(plain_.tree, "", Target::kStopped)), IsEmpty());
  truth.Start(run_.setting, true);
  const auto found = Shown(truth.Look(plain_.tree, "", Target::kStopped));
  EXPECT_THAT(found, Contains("H-js-converted " + std::string(kOrders) + "obs/*/o.dat"));
  EXPECT_THAT(found, testing::Each(StartsWith("H-js-converted")));
}

TEST(RandomValuesTest, FindsEachKindOfWeakness) {
  EXPECT_EQ(WhyNotRandom(Bytes(24)), "is all zero");
  EXPECT_EQ(WhyNotRandom(Bytes(16, 7)), "repeats one byte");
  EXPECT_EQ(WhyNotRandom(AsBytes(kNextKey)), "consists of text");
  Bytes twice = RandomBytes("half", 16);
  Append(twice, RandomBytes("half", 16));
  EXPECT_EQ(WhyNotRandom(twice), "repeats a part of itself");

  RandomValues values;
  std::string why;
  for (int i = 0; i < 12; ++i) {
    Bytes nonce = RandomBytes(std::to_string(i), 16);
    EXPECT_EQ(values.Add("random", nonce), "");
    nonce[0] = nonce[1] = nonce[2] = 0x18;  // As in a timestamp.
    why = values.Add("timestamp", nonce);
  }
  EXPECT_EQ(why, "has bits that never change");
}

TEST(FileKindsTest, RecognisesTemporaryDiscardedAndStagedFiles) {
  const StoreFile log = ClassifyFile("b/jetstream/SYS/_js_/.S-R3F-gsJEuFEP/__msgs__/12.blk.tmp");
  EXPECT_EQ(log.shown, "jetstream/SYS/_js_/.S-R3F-*/__msgs__/*.blk.tmp");
  EXPECT_EQ(log.Context(), "S-R3F-gsJEuFEP:12");
  EXPECT_EQ(log.Description(), "a temporary copy of a block of a Raft group");
  EXPECT_TRUE(log.is_discarded);
  EXPECT_EQ(ClassifyFile("jetstream/A/streams/S/obs/C/meta.key").Context(), "S.C");
  EXPECT_EQ(ClassifyFile("jetstream/A/__snapshots__/snap-17/meta.inf").kind,
            FileKind::kRestoreStaging);
  EXPECT_EQ(ClassifyFile("jetstream/_test_123").kind, FileKind::kWriteProbe);
  for (const char* path :
       {"", "jetstream", "jetstream/A/streams/S", "jetstream/A/streams/S/msgs/1"}) {
    EXPECT_EQ(ClassifyFile(path).kind, FileKind::kUnknown) << path;
  }
}

}  // namespace
}  // namespace atrest::disktruth
