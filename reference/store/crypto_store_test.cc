#include "reference/store/crypto_store.h"

#include <gtest/gtest.h>

#include "reference/store/fresh_messages.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

EncryptionOptions Options(const std::string& key, crypto::Cipher cipher = crypto::Cipher::kAes) {
  return {cipher, crypto::Secret(AsBytes(key))};
}

class CryptoStoreTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  CryptoStoreTest() { options_.buffer_size = 0; }
  // A server's start: what is on disk is recovered.
  Status TryStart(const EncryptionOptions& options) {
    store_.reset();
    ATREST_ASSIGN(store_, FileStore::Open(env_, log_, "d", limits_, options_));
    below_ = store_.get();
    ATREST_ASSIGN(store_, MakeCryptoStore(std::move(store_), entropy_, options));
    ATREST_ASSIGN(const auto recovered, store_->Recover());
    return recovered ? Status() : store_->Init(MakeServerInfo("test-cluster"));
  }
  void Start(const EncryptionOptions& options = Options("mykey")) {
    ATREST_CHECK(TryStart(options).ok());
  }
  Status Put(const std::string& payload) { return TryPut(Messages().LastSequence() + 1, payload); }
  MessageStore& Below(const std::string& channel = "foo") {
    return *below_->FindChannel(channel)->messages;
  }
  // As it is stored, bypassing encryption.
  void PutStored(const Bytes& data) {
    Message message;
    message.sequence = Messages().LastSequence() + 1;
    message.data.emplace(data);
    ASSERT_TRUE(Below().Store(message).ok());
  }
  Bytes Stored(uint64_t sequence) { return *Below().Lookup(sequence).value()->data; }
  uint64_t Counter(uint64_t sequence) { return LoadBe64(Stored(sequence).data() + 5); }
  Bytes RandomPart(uint64_t sequence) {
    const Bytes stored = Stored(sequence);
    return Bytes(stored.begin() + 1, stored.begin() + 5);
  }

  Store* below_ = nullptr;  // that of files, which store_ owns
};

TEST_F(CryptoStoreTest, WhoFollowsAChannelGetsWhatWasStored) {
  Start();
  EXPECT_EQ(Get(1), "(none)");
  ASSERT_TRUE(Put("one").ok());
  ASSERT_TRUE(Put("two").ok());
  ASSERT_TRUE(TryPut(2, "ignored").ok());
  EXPECT_EQ(Stored(2).size(), 3 + crypto::kOverhead);
  EXPECT_EQ(Get(2), "two");
  EXPECT_EQ(Get(2), "two");
  ASSERT_TRUE(Messages().Empty().ok());
  PutStored(ToBytes("another first"));
  EXPECT_EQ(Get(1), "another first");
}

TEST(FreshMessagesTest, EachIsGivenOnceForItsOwnObjectAndRoomIsBounded) {
  env::FixedClock clock(0);
  LogBuffer log;
  const auto store = MakeMemoryStore(clock, log, {});
  const MessageStore& foo = *store->CreateChannel("foo").value()->messages;
  const MessageStore& bar = *store->CreateChannel("bar").value()->messages;
  const auto first = std::make_shared<const Message>();
  const auto second = std::make_shared<const Message>();
  const Bytes half(FreshMessages::kBytesMax / 2, 1);
  FreshMessages fresh;
  EXPECT_TRUE(fresh.Keep(foo, first, half));
  EXPECT_FALSE(fresh.Keep(bar, second, half));
  EXPECT_FALSE(fresh.Take(foo, second));
  EXPECT_FALSE(fresh.Take(bar, first));
  EXPECT_TRUE(fresh.Take(foo, first) == half);
  EXPECT_FALSE(fresh.Take(foo, first));
  EXPECT_TRUE(fresh.Keep(bar, second, half));
  fresh.Clear();
  EXPECT_FALSE(fresh.Take(bar, second));
  EXPECT_TRUE(fresh.Keep(foo, first, half));
}

TEST_F(CryptoStoreTest, AKeyIsRequired) {
  const auto made = MakeCryptoStore(MakeMemoryStore(clock_, log_, limits_), entropy_, Options(""));
  EXPECT_EQ(made.status().message(), "encryption key required");
}

TEST_F(CryptoStoreTest, PayloadsAreSealedBelowAndOpenAbove) {
  Start();
  ASSERT_TRUE(Put("hello").ok());
  EXPECT_EQ(Get(1), "hello");
  EXPECT_EQ(First(), "hello");
  EXPECT_EQ(Last(), "hello");
  const Bytes stored = Stored(1);
  EXPECT_EQ(stored.size(), 5 + crypto::kOverhead);
  EXPECT_EQ(stored[0], 1);
  // Limits and counts are about what is stored. The message read back is otherwise the same.
  EXPECT_EQ(Messages().Counts().bytes, EncodedSize(*Below().Lookup(1).value()) + 40);
  EXPECT_EQ(Messages().Lookup(1).value()->subject, "foo");
  EXPECT_EQ(Messages().Lookup(1).value()->sequence, 1u);
  EXPECT_EQ(Get(2), "(none)");
}

// Specification, standalone.md 2.5, server-made vectors 1: the nonce is all the server chose.
TEST_F(CryptoStoreTest, TheBytesAreThoseOfTheRealServer) {
  class Fixed : public env::Entropy {
   public:
    explicit Fixed(std::string_view hex) : bytes_(FromHex(hex).value()) {}
    void Fill(std::span<uint8_t> into) override {
      ASSERT_EQ(into.size(), bytes_.size());
      std::copy(bytes_.begin(), bytes_.end(), into.begin());
    }

   private:
    Bytes bytes_;
  };
  const auto stored = [&](const char* random, crypto::Cipher cipher) {
    Fixed entropy(random);
    auto memory = MakeMemoryStore(clock_, log_, limits_);
    Store& below = *memory;
    auto store = MakeCryptoStore(std::move(memory), entropy, Options("mykey", cipher)).value();
    Message message;
    message.sequence = 1;
    message.data.emplace(ToBytes("hello"));
    EXPECT_TRUE(store->CreateChannel("foo").value()->messages->Store(message).ok());
    return ToHex(*below.FindChannel("foo")->messages->Lookup(1).value()->data);
  };
  EXPECT_EQ(stored("4f3fff0d", crypto::Cipher::kAes),
            "014f3fff0d00000000000000016e4ce09a92a28077451a2f61db40ca7ab296ae66ff");
  EXPECT_EQ(stored("d3f46fdc", crypto::Cipher::kChaCha),
            "02d3f46fdc0000000000000001665c2703eeb71139d467b83e87b4ccaa01fc73b634");
}

TEST_F(CryptoStoreTest, EmptyPayloadsPassAsTheyAre) {
  Start();
  ASSERT_TRUE(Put("").ok());
  EXPECT_EQ(Messages().Lookup(1).value()->data, std::nullopt);
  // Present and empty: stored so, and not readable while it is.
  PutStored(Bytes());
  EXPECT_EQ(Get(2), "error: trying to decrypt data that is not (len=0)");
  EXPECT_EQ(Last(), "error: trying to decrypt data that is not (len=0)");
}

TEST_F(CryptoStoreTest, PlaintextIsReadByItsFirstByte) {
  Start();
  PutStored(ToBytes("plain"));
  PutStored(ToBytes("\x01"));
  PutStored(Bytes(14, 1));
  PutStored(Bytes(60, 2));
  EXPECT_EQ(Get(1), "plain");
  EXPECT_EQ(Get(2), "error: trying to decrypt data that is not (len=1)");
  EXPECT_EQ(Get(3), "error: cipher: message authentication failed");
  EXPECT_EQ(Get(4), "error: chacha20poly1305: message authentication failed");
}

// Specification, standalone.md 3.3 and 3.4.
TEST_F(CryptoStoreTest, CiphersMixAndKeysDoNot) {
  Start(Options("mykey", crypto::Cipher::kAes));
  ASSERT_TRUE(Put("aes").ok());
  Start(Options("mykey", crypto::Cipher::kChaCha));
  ASSERT_TRUE(Put("chacha").ok());
  EXPECT_EQ(Get(1), "aes");
  EXPECT_EQ(Get(2), "chacha");
  Start(Options("other"));
  EXPECT_EQ(Get(1), "error: cipher: message authentication failed");
  EXPECT_EQ(Get(2), "error: chacha20poly1305: message authentication failed");
}

TEST_F(CryptoStoreTest, EachChannelHasItsKey) {
  Start();
  ASSERT_TRUE(Put("hello").ok());
  MessageStore& bar = *In("bar").messages;
  ASSERT_TRUE(Below("bar").Store(*Below().Lookup(1).value()).ok());
  EXPECT_EQ(bar.Lookup(1).status().message(), "cipher: message authentication failed");
}

// Specification, standalone.md 3.9: a, empty, b, empty, empty, c; then a restart.
TEST_F(CryptoStoreTest, NoncesCountPayloadsAndGoOnBehindTheLastSequence) {
  Start();
  for (const char* payload : {"a", "", "b", "", "", "c"}) ASSERT_TRUE(Put(payload).ok());
  EXPECT_EQ(Counter(1), 1u);
  EXPECT_EQ(Counter(3), 2u);
  EXPECT_EQ(Counter(6), 3u);
  EXPECT_EQ(RandomPart(1), RandomPart(6));
  Start();
  ASSERT_TRUE(Put("d").ok());
  ASSERT_TRUE(Put("e").ok());
  EXPECT_EQ(Counter(7), 7u);
  EXPECT_EQ(Counter(8), 8u);
  EXPECT_NE(RandomPart(7), RandomPart(6));
}

TEST_F(CryptoStoreTest, FailedStoresBurnNonces) {
  Start();
  ASSERT_TRUE(Put("1").ok());
  ASSERT_TRUE(Put("2").ok());
  files_.SetFaultHook(env::Refuse(env::Mutation::Kind::kWrite, "msgs.1.dat"));
  EXPECT_EQ(Put("3").message(), "full");
  EXPECT_FALSE(Put("3").ok());
  files_.SetFaultHook({});
  ASSERT_TRUE(Put("3").ok());
  EXPECT_EQ(Counter(3), 5u);
  Start();
  ASSERT_TRUE(Put("4").ok());
  EXPECT_EQ(Counter(4), 4u);
}

TEST_F(CryptoStoreTest, IgnoredSequencesBurnNonces) {
  Start();
  ASSERT_TRUE(Put("1").ok());
  ASSERT_TRUE(TryPut(1, "again").ok());
  ASSERT_TRUE(Put("2").ok());
  EXPECT_EQ(Get(1), "1");
  EXPECT_EQ(Counter(2), 3u);
}

TEST_F(CryptoStoreTest, ADeletedChannelBeginsAgain) {
  Start();
  ASSERT_TRUE(Put("1").ok());
  ASSERT_TRUE(Put("2").ok());
  const Bytes random = RandomPart(1);
  ASSERT_TRUE(store_->DeleteChannel("foo").ok());
  EXPECT_EQ(store_->FindChannel("foo"), nullptr);
  ASSERT_TRUE(Put("1").ok());
  EXPECT_EQ(Counter(1), 1u);
  EXPECT_NE(RandomPart(1), random);
}

TEST_F(CryptoStoreTest, SubscriptionsAreThoseBelow) {
  auto memory = MakeMemoryStore(clock_, log_, limits_);
  Store& below = *memory;
  auto store = MakeCryptoStore(std::move(memory), entropy_, Options("mykey")).value();
  SubscriptionStore& subscriptions = *store->CreateChannel("foo").value()->subscriptions;
  SubscriptionState first, second;
  ASSERT_TRUE(subscriptions.Create(first).ok());
  ASSERT_TRUE(below.FindChannel("foo")->subscriptions->Create(second).ok());
  EXPECT_EQ(first.id, 1u);
  EXPECT_EQ(second.id, 2u);
}

TEST_F(CryptoStoreTest, AllButThePayloadPasses) {
  Start();
  Message message;
  message.sequence = 1;
  message.subject = "foo";
  message.reply = "reply";
  message.data = ToBytes("payload");
  message.timestamp_ns = 12345;
  message.redelivered = true;
  message.redelivery_count = 3;
  message.crc32 = 77;
  ASSERT_TRUE(Messages().Store(message).ok());
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(*Messages().Lookup(1).value(), message);
    ASSERT_TRUE(Messages().Flush().ok());
    Pass(2);
  }
  ASSERT_TRUE(store_->Close().ok());
  EXPECT_EQ(store_->FindChannel("foo"), nullptr);
}

TEST_F(CryptoStoreTest, TheClockReachesTheStoreBelow) {
  limits_.all.max_age_ns = 5 * kSecond;
  options_ = {};
  Start();
  Subscribe();
  ASSERT_TRUE(Put("a").ok());
  Pass(5);
  EXPECT_EQ(Messages().Counts().count, 0u);
  ASSERT_TRUE(Put("b").ok());
  clock_.Advance(5 * kSecond);
  Messages().Tick();
  EXPECT_EQ(Messages().Counts().count, 0u);
  clock_.Advance(60 * kSecond);
  Subscriptions().Tick();
  EXPECT_GT(Size("foo/subs.dat"), 4u);
  StoreLimits limits;
  limits.max_channels = 1;
  store_->SetLimits(limits);
  EXPECT_EQ(store_->CreateChannel("bar").status().message(), "too many channels");
  EXPECT_EQ(store_->CreateChannel("foo").status().message(), "already exists");
}

TEST_F(CryptoStoreTest, ADeletionThatFailsLeavesTheChannel) {
  options_ = {};
  Start();
  ASSERT_TRUE(Put("a").ok());
  files_.SetFaultHook(env::Refuse(env::Mutation::Kind::kWrite, ""));
  EXPECT_EQ(store_->DeleteChannel("foo").message(), "full");
  ASSERT_NE(store_->FindChannel("foo"), nullptr);
  EXPECT_EQ(Get(1), "a");
  files_.SetFaultHook({});
}

TEST_F(CryptoStoreTest, ARefusedRecoveryIsPassedOn) {
  Start();
  Close();
  Flip("server.dat", 20);
  EXPECT_TRUE(TryStart(Options("mykey")).message().starts_with("unable to recover server file"));
}

// A snapshot restore empties a channel under a running server, which keeps its nonces.
TEST_F(CryptoStoreTest, AnEmptiedChannelGoesOn) {
  Start();
  ASSERT_TRUE(Put("1").ok());
  ASSERT_TRUE(Messages().Empty().ok());
  ASSERT_TRUE(Put("1").ok());
  EXPECT_EQ(Counter(1), 2u);
}

}  // namespace
}  // namespace atrest::store
