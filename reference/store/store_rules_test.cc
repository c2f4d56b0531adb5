// Rules that every layer of a store keeps: the defaults of options, how encryption is chosen, how
// failures of closing come back, records nobody can decode.
#include <gmock/gmock.h>

#include <utility>

#include "reference/store/crypto_store.h"
#include "reference/store/record.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::store {
namespace {

using ::testing::HasSubstr;

// Specification, options.md.
TEST(StoreDefaultsTest, AreTheRealServers) {
  const FileStoreOptions options;
  EXPECT_EQ(options.buffer_size, 2'097'152u);
  EXPECT_EQ(options.read_buffer_size, 2'097'152u);
  EXPECT_TRUE(options.compact_enabled);
  EXPECT_EQ(options.compact_interval_ns, 300'000'000'000);
  EXPECT_EQ(options.compact_fragmentation, 50);
  EXPECT_EQ(options.compact_min_file_size, 1'048'576u);
  EXPECT_TRUE(options.check_crc && options.sync);
  EXPECT_EQ(options.auto_sync_ns, 60'000'000'000);
  EXPECT_EQ(options.slice_max_messages, 0u);
  EXPECT_EQ(options.slice_max_bytes, 67'108'864u);
  EXPECT_EQ(options.slice_max_age_ns, 0);
  EXPECT_FALSE(options.truncate_unexpected_eof);
  const StoreLimits limits;
  EXPECT_EQ(limits.max_channels, 100u);
  EXPECT_EQ(limits.all.max_messages, 1'000'000u);
  EXPECT_EQ(limits.all.max_bytes, 1'024'000'000u);
  EXPECT_EQ(limits.all.max_age_ns, 0);
  EXPECT_EQ(limits.all.max_subscriptions, 1000u);
  EXPECT_EQ(limits.all.max_inactivity_ns, 0);
}

// Specification, standalone.md 3.6.
TEST(ResolveEncryptionTest, TheTable) {
  const auto resolve = [](const EncryptionChoice& choice) -> std::string {
    const auto options = ResolveEncryption(choice);
    if (!options.ok()) return options.status().message();
    if (!options.value()) return "off";
    return std::string(crypto::CipherName(options.value()->cipher)) + " " +
           std::string(AsText(options.value()->key.view()));
  };
  const std::string fallback(crypto::CipherName(crypto::DefaultCipher()));
  EXPECT_EQ(resolve({}), "off");
  EXPECT_EQ(resolve({false, "AES", "", "variable"}), "off");
  EXPECT_EQ(resolve({false, "nonsense", "", ""}), "off");
  EXPECT_EQ(resolve({false, "", "option", ""}), fallback + " option");
  EXPECT_EQ(resolve({false, "CHACHA", "option", "variable"}), "CHACHA variable");
  EXPECT_EQ(resolve({true, "aes", "option", ""}), "AES option");
  EXPECT_EQ(resolve({true, "chacha", "", "variable"}), "CHACHA variable");
  EXPECT_EQ(resolve({true, "AES", "", ""}), "encryption key required");
  EXPECT_EQ(resolve({true, "nonsense", "", ""}), "encryption cipher not supported");
  EXPECT_FALSE(EncryptionChoice().on);
}

class StoreRulesTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  void FailWritesTo(const std::string& suffix) {
    files_.SetFaultHook(env::Refuse(env::Mutation::Kind::kWrite, suffix, "no room in " + suffix));
  }
  // A record of the journal NAME that frames PAYLOAD.
  void AppendTyped(const std::string& name, uint8_t type, const std::string& hex) {
    Bytes file = File(name);
    ASSERT_TRUE(AppendTypedRecord(type, *FromHex(hex), Crc32(Crc32::kIeee), file).ok());
    SetFile(name, file);
  }
};

TEST_F(StoreRulesTest, TheFirstFailureOfClosingIsItsOutcome) {
  Open();
  Subscribe();
  Put(1, "a");
  FailWritesTo("foo/subs.dat");
  EXPECT_EQ(store_->Close().message(), "no room in foo/subs.dat");
  EXPECT_EQ(store_->Close().message(), "no room in foo/subs.dat") << "and stays it";
  files_.SetFaultHook({});
  EXPECT_EQ(store_->FindChannel("foo"), nullptr);
  Open();
  EXPECT_EQ(Get(1), "a") << "the rest was written";
}

TEST_F(StoreRulesTest, OfSeveralChannelsTheFirst) {
  Open();
  for (const char* name : {"a", "b"}) {
    Message message;
    message.sequence = 1;
    message.subject = name;
    ASSERT_TRUE(In(name).messages->Store(std::move(message)).ok());
  }
  FailWritesTo("a/msgs.1.dat");
  EXPECT_EQ(store_->Close().message(), "no room in a/msgs.1.dat");
  files_.SetFaultHook({});
  Open();
  EXPECT_EQ(In("b").messages->LastSequence(), 1u);
  SubscriptionState one;
  ASSERT_TRUE(In("b").subscriptions->Create(one).ok());
  FailWritesTo("b/subs.dat");
  EXPECT_EQ(store_->Close().message(), "no room in b/subs.dat") << "also that of the second";
  files_.SetFaultHook({});
}

TEST_F(StoreRulesTest, AChannelStaysIfItsSubscriptionsCannotBeWritten) {
  Open();
  Subscribe();
  FailWritesTo("subs.dat");
  EXPECT_EQ(store_->DeleteChannel("foo").message(), "no room in subs.dat");
  EXPECT_NE(store_->FindChannel("foo"), nullptr);
  EXPECT_TRUE(Exists("foo/subs.dat"));
  files_.SetFaultHook({});
}

TEST_F(StoreRulesTest, ANewChannelsSubscriptionFileIsNotRead) {
  Open();
  ASSERT_TRUE(files_.MakeDirectories("d/foo").ok());
  SetFile("foo/subs.dat", *FromHex("01000000"
                                   "0102"));
  EXPECT_TRUE(store_->CreateChannel("foo").ok());
}

TEST_F(StoreRulesTest, ADamagedChannelBehindADamagedOneIsLookedAt) {
  Open();
  for (const char* name : {"a", "b", "c"}) In(name);
  Close();
  for (const char* name : {"a/subs.dat", "b/subs.dat", "c/subs.dat"}) AppendHex(name, "0102");
  EXPECT_THAT(Refusal(), HasSubstr("[a]"));
  std::string logged;
  for (const std::string& line : Logged()) logged += line + "\n";
  EXPECT_THAT(logged, HasSubstr("d/b/subs.dat"));
  EXPECT_THAT(logged, ::testing::Not(HasSubstr("d/c/subs.dat")));
}

TEST_F(StoreRulesTest, RecordsThatNobodyCanDecode) {
  Open();
  In("foo");
  Close();
  const Bytes clients = File("clients.dat");
  const Bytes subscriptions = File("foo/subs.dat");
  // A field that ends behind the record.
  for (const uint8_t type : {uint8_t{1}, uint8_t{2}}) {
    AppendTyped("clients.dat", type, "0a05");
    EXPECT_THAT(Refusal(), HasSubstr("unable to recover client file")) << int{type};
    SetFile("clients.dat", clients);
  }
  for (uint8_t type = 1; type <= 5; ++type) {
    AppendTyped("foo/subs.dat", type, "0a05");
    EXPECT_THAT(Refusal(), HasSubstr("unable to recover subscription store")) << int{type};
    SetFile("foo/subs.dat", subscriptions);
  }
  EXPECT_EQ(Refusal(), "");
}

TEST_F(StoreRulesTest, ZeroPaddingBehindClientsIsCutOff) {
  Open();
  ASSERT_TRUE(store_->AddClient({.id = "a", .heartbeat_inbox = {}, .connection_id = {}}).ok());
  const size_t size = Size("clients.dat");
  Close();
  AppendHex("clients.dat", "0000000000000000");
  Open();
  EXPECT_EQ(Size("clients.dat"), size);
  EXPECT_EQ(state_.clients.size(), 1u);
  EXPECT_TRUE(Logged().empty());
}

}  // namespace
}  // namespace atrest::store
