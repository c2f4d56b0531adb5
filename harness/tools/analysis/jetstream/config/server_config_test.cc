#include "harness/tools/analysis/jetstream/config/server_config.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "harness/drivers/process/temporary_folder.h"

namespace atrest::analysis {
namespace {

class ServerConfigTest : public testing::Test {
 protected:
  ServerConfig Read(const std::string& text, std::vector<std::string> options = {}) {
    std::ofstream(Path("server.conf")) << text;
    options.insert(options.begin(), {"-c", Path("server.conf")});
    return ReadServerConfig(options).value();
  }
  std::string Path(const std::string& name) const { return folder_.path() + "/" + name; }
  bool Loads(const std::string& text, const std::string& account) {
    return Read(text).AccountNamed(account).value_or(AccountConfig()).has_jetstream;
  }

 private:
  driver::TemporaryFolder folder_ = driver::TemporaryFolder::Make().value();
};

TEST_F(ServerConfigTest, ResolvesVariablesSynonymsAndSizes) {
  const ServerConfig config = Read(
      "# key: comment\nK: secret\nJetStream { ROOM: \"2G\", store: /d, ek: $K, cipher: ChaChaPoly\n"
      "max_file: $ROOM, limits { duplicate_window: \"2s\" } }");
  EXPECT_EQ(config.refusal, "");
  EXPECT_TRUE(config.not_understood.empty());
  EXPECT_EQ(config.store_dir, "/d");
  EXPECT_EQ(config.encryption, (EncryptionConfig{"secret", std::nullopt, "chacha"}));
  EXPECT_EQ(config.max_file_store, int64_t{2} << 30);
  EXPECT_EQ(config.max_duplicate_window_ns, 2'000'000'000);
}

TEST_F(ServerConfigTest, OptionsOverrideTheFile) {
  const ServerConfig config = Read("server_name: a\njetstream { store_dir: x, enabled: false }",
                                   {"--js", "-sd=y", "-n", "b", "-cluster", "nats://h:6222"});
  EXPECT_TRUE(config.has_jetstream);
  EXPECT_EQ(config.store_dir, "y");
  EXPECT_EQ(config.server_name, "b");
  EXPECT_EQ(config.ClusteredBy(), "the cluster");
  EXPECT_FALSE(Read("jetstream { enabled: false }").has_jetstream);
  EXPECT_NE(Read("", {"--nonsense"}).refusal, "");
}

TEST_F(ServerConfigTest, RefusesWhatTheServerRefuses) {
  for (const char* text :
       {"jetstream { key: 1234 }", "jetstream { cipher: des }", "jetstream: maybe",
        "store_dir: a\njetstream { store_dir: b }", "jetstream { max_file: \"1GB\" }",
        "jetstream { key: $JS.API }", "max_payload: 8MB\nmax_pending: 2MB",
        "accounts { \"$G\": {} }", "system_account: SYS", "jetstream {",
        "jetstream {}\nsystem_account: S\naccounts { S { jetstream: true } }"}) {
    const std::string refusal = Read(text).refusal;
    EXPECT_NE(refusal, "") << text;
    EXPECT_EQ(refusal.find("1234"), std::string::npos);
  }
  const ServerConfig rotation = Read("jetstream { key: a, prev_key: b }");
  EXPECT_NE(rotation.RefusalBy(9), "");
  EXPECT_EQ(rotation.RefusalBy(10), "");
}

TEST_F(ServerConfigTest, NamesWhatItDoesNotUnderstand) {
  EXPECT_EQ(Read("prot: 1\njetstream { tpm {} }\naccounts { A { jetstrem: true } }").not_understood,
            (std::vector<std::string>{"prot", "accounts.A.jetstrem", "jetstream.tpm"}));
}

// nats-server 2.9.10, 2.10.29 and 2.14.5 were started with the files of the next two tests.
TEST_F(ServerConfigTest, FindsMistakesInSettingsThatDoNotConcernTheStore) {
  for (const std::string text :
       {"websocket { listen: \"127.0.0.1:-1\" }", "websocket { handshake_timeout: secret }",
        "leafnodes { remotes: [{ url: \"nats://u:secret%@127.0.0.1:1\" }] }",
        "leafnodes { authorization { account: NONE } }", "gateway { name: a }",
        "accounts { A { imports: [{ stream: { account: B, subject: a } }] }, B {} }",
        "authorization { users: [{ user: a }, { user: a }] }", "mappings { \"a.>\": b }",
        "no_auth_user: a", "debug: 1"}) {
    const ServerConfig config = Read("jetstream {}\n" + text);
    EXPECT_EQ(config.security.code(), Code::kInvalid) << text;
    EXPECT_EQ(config.security.message().find("secret"), std::string::npos);
    EXPECT_EQ(config.refusal, "") << text;
  }
  EXPECT_EQ(Read("leafnodes { remotes: [{ ulr: a }] }").not_understood.front(),
            "leafnodes.remotes.ulr");
}

TEST_F(ServerConfigTest, KnowsWhatOnlyLaterReleasesAccept) {
  for (const std::string text : {"cluster { pool_size: 3 }", "leafnodes { reconnect: \"2s\" }",
                                 "mqtt { listen: \"127.0.0.1:-1\" }", "mappings { \"a.*\": b }"}) {
    const ServerConfig config = Read("jetstream {}\n" + text);
    EXPECT_NE(config.RefusalBy(9), "") << text;
    EXPECT_EQ(config.RefusalBy(10) + config.security.message(), "") << text;
    EXPECT_TRUE(config.not_understood.empty()) << text;
  }
}

TEST_F(ServerConfigTest, AnUnsetVariableMayHaveAnyValidValue) {
  const ServerConfig config = Read(
      "jetstream {}\nwebsocket { listen: \"127.0.0.1:-1\", no_tls: $ATREST_TEST_UNSET_SWITCH }");
  EXPECT_EQ(config.RefusalBy(9) + config.security.message(), "");
  EXPECT_TRUE(config.IsComplete());
}

TEST_F(ServerConfigTest, KnowsWhichAccountsAreLoaded) {
  EXPECT_TRUE(Loads("jetstream {}", "$G"));
  EXPECT_TRUE(Loads("jetstream {}\naccounts { S {} }\nsystem_account: S", "$G"));
  EXPECT_FALSE(Loads("jetstream {}\naccounts { A { jetstream: enabled } }", "$G"));
  EXPECT_TRUE(Loads("jetstream {}\naccounts { A { jetstream { max_streams: 1 } } }", "A"));
  EXPECT_FALSE(Loads("jetstream {}\naccounts { A {} }", "A"));
  EXPECT_FALSE(Loads("accounts { A { jetstream: enabled } }", "A"));
  EXPECT_FALSE(Loads("jetstream {}\noperator: op.jwt", "$G"));
}

TEST_F(ServerConfigTest, ComparesTheStoreDirectory) {
  std::filesystem::create_directories(Path("data/jetstream"));
  const auto match = [&](const std::string& directory) {
    return MatchStoreDir(Read("store_dir: \"" + directory + "\""), Path("data"));
  };
  EXPECT_EQ(match(Path("data/")), StoreDirMatch::kSame);
  EXPECT_EQ(match("data"), StoreDirMatch::kSame);
  EXPECT_EQ(match(Path("data/jetstream")), StoreDirMatch::kSame);
  std::filesystem::create_directories(Path("data/jetstream/jetstream/$G"));
  EXPECT_EQ(match(Path("data/jetstream")), StoreDirMatch::kOther);
  EXPECT_EQ(match(Path("absent")), StoreDirMatch::kMissing);
  EXPECT_EQ(match(""), StoreDirMatch::kUnset);
}

}  // namespace
}  // namespace atrest::analysis
