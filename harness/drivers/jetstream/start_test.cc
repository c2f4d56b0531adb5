// The settings of a start, the reload and the monitoring, on the installed nats-server.
#include "harness/drivers/jetstream/start.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

class JetstreamStartTest : public testing::Test {
 protected:
  void SetUp() override {
    target_ = ProgramOf("nats-server", {}).value();
    node_ = std::make_unique<Node>(target_, Place{folder_.path() + "/store", folder_.path()},
                                   JetstreamStarter([] { return std::string(); }));
    settings_.key_option = "K";
  }

  verdict::Started Start() {
    const auto seen = node_->Start(settings_, {{"K", "the first key"}, {"L", "the second key"}});
    EXPECT_TRUE(seen.ok()) << seen.status().message();
    return std::get<verdict::Started>(seen.value().outcome);
  }

  // Returns the server's error, or "" if it has created the stream.
  std::string CreateStream(const std::string& account, const std::string& description = "") {
    const auto connection = client::Connection::OpenLocal(node_->server().endpoint(),
                                                          target_.answer_max, LoginOf(account));
    if (!connection.ok()) return connection.status().message();
    const auto answer = client::AskApi(*connection.value(), "STREAM.CREATE.ORDERS",
                                       {{"name", "ORDERS"}, {"description", description}});
    return answer.ok() ? answer.value().why : answer.status().message();
  }

  static bool Has(const std::string& text, const std::string& part) { return text.contains(part); }

  // Returns the first line of the output that holds an answer of `endpoint`.
  static std::string AnswerOf(const std::string& output, const std::string& endpoint) {
    const size_t at = output.find("\n[monitor " + endpoint + "] ");
    return at == std::string::npos ? "" : output.substr(at, output.find('\n', at + 1) - at);
  }

  const TemporaryFolder folder_ = TemporaryFolder::Make().value();
  TargetFile target_;
  scenario::Settings settings_;
  std::unique_ptr<Node> node_;
};

TEST_F(JetstreamStartTest, AccountsHaveTheirOwnStreams) {
  settings_.accounts = {"SHOP", "BANK"};
  settings_.system_account = "OPERATIONS";
  ASSERT_TRUE(Start().ok);
  EXPECT_EQ(CreateStream("SHOP", "one"), "");
  EXPECT_EQ(CreateStream("BANK", "another"), "");
  EXPECT_NE(CreateStream("NOBODY"), "");
}

TEST_F(JetstreamStartTest, MonitoringAnswersAreOutputUnderTheNameOfTheirEndpoint) {
  settings_.monitoring = true;
  ASSERT_TRUE(Start().ok);
  ASSERT_EQ(CreateStream("$G", "a planted secret"), "");
  const auto seen = MonitorServer(*node_);
  ASSERT_TRUE(seen.ok());
  EXPECT_EQ(std::get<verdict::Answered>(seen.value().outcome).error, "");
  const std::string output = node_->TakeOutput();
  for (const char* endpoint : {"/jsz", "$SYS.REQ.SERVER.ID.JSZ", "$SYS.REQ.ACCOUNT.$G.JSZ",
                               "$JS.API.STREAM.LIST", "$JS.API.STREAM.INFO.ORDERS"}) {
    EXPECT_TRUE(Has(AnswerOf(output, endpoint), "a planted secret")) << endpoint;
  }
  for (const char* endpoint : {"INFO", "/varz", "$SYS.REQ.SERVER.ID.VARZ"})
    EXPECT_TRUE(Has(AnswerOf(output, endpoint), "max_payload")) << endpoint;
}

TEST_F(JetstreamStartTest, MonitoringMustBeEnabled) {
  ASSERT_TRUE(Start().ok);
  EXPECT_EQ(MonitorServer(*node_).status().code(), Code::kInvalid);
  EXPECT_EQ(MqttPortOf(*node_), 0);
}

TEST_F(JetstreamStartTest, MqttListensOnTheReportedPort) {
  settings_.mqtt = true;
  ASSERT_TRUE(Start().ok);
  const std::string listening = "mqtt://127.0.0.1:" + std::to_string(MqttPortOf(*node_));
  EXPECT_TRUE(Has(node_->TakeOutput(), listening));
}

TEST_F(JetstreamStartTest, TheLogFileIsOutputExactlyOnce) {
  settings_.log_file = true;
  settings_.log = "trace";
  ASSERT_TRUE(Start().ok);
  EXPECT_TRUE(Has(node_->TakeOutput(), "[DBG]"));
  ASSERT_EQ(CreateStream("$G", "a traced text"), "");
  node_->Stop();
  const std::string output = node_->TakeOutput();
  EXPECT_TRUE(Has(output, "a traced text"));
  EXPECT_FALSE(Has(output, "Starting nats-server"));
  EXPECT_TRUE(env::PosixFileSystem().Exists(folder_.path() + "/" + kLogFile));
}

TEST_F(JetstreamStartTest, ARefusedReloadIsForgottenAndTheNextOneTakesEffect) {
  settings_.accounts = {"SHOP"};
  settings_.key_source = "quoted_environment";
  ASSERT_TRUE(Start().ok);
  ASSERT_TRUE(ReloadServer(*node_, {"L"}).ok());
  EXPECT_TRUE(Has(node_->TakeOutput(), "config reload not supported"));
  scenario::Reload reload;
  reload.changes.accounts = {"BANK"};
  ASSERT_TRUE(ReloadServer(*node_, reload).ok());
  EXPECT_EQ(CreateStream("BANK"), "");
}

// The server takes the key for the name of another variable, and prints it.
TEST_F(JetstreamStartTest, ARefusalDoesNotShowTheKey) {
  settings_.key_source = "bare";
  const auto seen = node_->Start(settings_, {{"K", "$secret_name"}, {"name", "secret_name"}});
  const std::string refusal = std::get<verdict::Started>(seen.value().outcome).refusal;
  EXPECT_TRUE(Has(refusal, "<key name>")) << refusal;
}

TEST(WithKeysHidden, HidesAKeyThatContainsAnother) {
  EXPECT_EQ(
      WithKeysHidden({{"A", "secret"}, {"B", "secret two"}, {"C", "e"}}, "secret two, secret"),
      "<key B>, <key A>");
}

}  // namespace
}  // namespace atrest::driver
