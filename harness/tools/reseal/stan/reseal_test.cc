// The memory that resealing a NATS Streaming store needs, and the verification of the copy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "harness/stores/encode.h"
#include "harness/tools/reseal/envelopes.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::reseal {
namespace {

class LargestReadTree : public stores::MemoryTree {
 public:
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override {
    largest = std::max(largest, entry.size - from);
    return MemoryTree::Read(entry, from);
  }

  uint64_t largest = 0;
};

// If asked, it begins each new file with a byte that nobody has written.
class StrayByteFileSystem : public env::PosixFileSystem {
 public:
  Result<std::unique_ptr<env::File>> Open(const std::string& path, Mode mode) override {
    auto file = PosixFileSystem::Open(path, mode);
    if (is_faulty && file.ok()) (void)file.value()->Append(AsBytes("?"));
    return file;
  }

  bool is_faulty = false;
};

class StanResealTest : public testing::Test {
 protected:
  static constexpr char kJournal[] = "foo/subs.dat";

  // Returns a journal of acknowledgements. EXTRA is a foreign field of one near the end.
  static Bytes Acks(const std::string& extra = "") {
    constexpr uint32_t kAck = 4;
    Bytes journal = {1, 0, 0, 0};
    for (uint64_t sequence = 1; sequence <= 50'000; ++sequence) {
      Bytes record;
      stores::AppendVarintField(record, 1, 1);
      stores::AppendVarintField(record, 2, sequence);
      if (sequence == 49'000 && !extra.empty()) stores::AppendBytesField(record, 9, AsBytes(extra));
      Append(journal, stores::Framed(record, kAck));
    }
    return journal;
  }

  Result<Summary> CopyOf(const Bytes& journal) {
    tree_.Put(kJournal, journal);
    return Reseal({{tree_, tree_.List().value(), "", {}}}, {files_, clock_, entropy_}, *out_);
  }

  Bytes Written() { return env::ReadWhole(files_, out_->path() + "/" + kJournal, 1 << 20).value(); }

  env::TemporaryDirectory folder_;
  StrayByteFileSystem files_;
  env::SystemClock clock_;
  env::SystemEntropy entropy_;
  LargestReadTree tree_;
  std::unique_ptr<rescue::OutFolder> out_ =
      rescue::OutFolder::Make(files_, folder_.path() + "/new").value();
};

TEST_F(StanResealTest, AJournalIsCopiedInPiecesWithItsPadding) {
  Bytes journal = Acks();
  journal.resize(journal.size() + 100);
  ASSERT_TRUE(CopyOf(journal).ok());
  EXPECT_TRUE(Written() == journal);
  EXPECT_LT(tree_.largest, journal.size() / 2);
}

TEST_F(StanResealTest, AForeignFieldIsRemovedFromALargeJournal) {
  EXPECT_THAT(CopyOf(Acks("plaintext")).value().notes,
              testing::Contains(testing::HasSubstr("data that no server reads")));
  EXPECT_TRUE(Written() == Acks());
}

TEST_F(StanResealTest, AJournalThatWasWrittenWronglyIsNoticed) {
  files_.is_faulty = true;
  EXPECT_EQ(CopyOf(Acks()).status().message(), NotAsWritten(kJournal).message());
}

TEST_F(StanResealTest, EachMessageKeepsItsCipherAndGetsItsOwnNonce) {
  const stores::NamedKey key{.name = "key", .key = stores::Secret(AsBytes("key"))};
  const Request request{{tree_, {}, "", {key}}, key};
  Work work{request, {files_, clock_, entropy_}, *out_};
  Envelopes envelopes(work, stores::Derivation::kChannel, "foo");
  const auto derived = stores::Derive(stores::Derivation::kChannel, "key", "foo");
  for (uint64_t sequence = 1; sequence <= 6; ++sequence) {
    const auto cipher = sequence % 4 < 2 ? stores::Cipher::kAes : stores::Cipher::kChaCha;
    const Bytes plain(100 / sequence, 'x');
    const Bytes old = stores::Sealed(cipher, derived, stores::Nonce(0, 0), plain);
    const ByteView sealed = envelopes.Seal(sequence, envelopes.Open(sequence, old).value());
    EXPECT_EQ(stores::SealedWith(sealed), cipher);
    EXPECT_EQ(LoadBe64(stores::NonceOf(sealed).data() + 4), sequence);
    EXPECT_EQ(stores::Opener(derived).Open(sealed), plain);
  }
}

TEST(ResealDigestTest, EveryPartCounts) {
  constexpr int kParts = 40;
  const auto with_change_in = [](int changed) {
    Digest digest;
    for (int i = 0; i < kParts; ++i) digest.Add(AsBytes("name"), Bytes(1000, i == changed ? 1 : 0));
    return digest;
  };
  EXPECT_TRUE(with_change_in(-1) == with_change_in(kParts));
  for (int i = 0; i < kParts; ++i) EXPECT_FALSE(with_change_in(i) == with_change_in(-1)) << i;
}

}  // namespace
}  // namespace atrest::reseal
