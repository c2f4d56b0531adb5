// Uses the shared library as a user does: through its header, with libnats as the client.
#include <atrest/embedded.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nats/nats.h>

#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <sstream>
#include <thread>

#include "reference/env/temporary_directory.h"

namespace atrest {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

// A client of the channel "orders" that acknowledges nothing.
class OrdersClient {
 public:
  explicit OrdersClient(const EmbeddedServer& server) {
    stanConnOptions* options = nullptr;
    stanConnOptions_Create(&options);
    stanConnOptions_SetURL(options, server.url().c_str());
    stanConnOptions_SetConnectionWait(options, 30'000);
    EXPECT_EQ(stanConnection_Connect(&connection_, server.cluster_id().c_str(), "shop", options),
              NATS_OK);
    stanConnOptions_Destroy(options);
  }

  ~OrdersClient() {
    stanSubscription_Destroy(subscription_);
    stanConnection_Destroy(connection_);
  }

  void Publish(const std::string& text) {
    const int size = static_cast<int>(text.size());
    EXPECT_EQ(stanConnection_Publish(connection_, "orders", text.data(), size), NATS_OK);
  }

  // Subscribes from the first message on, and waits until COUNT have been delivered in all.
  std::vector<std::string> Read(size_t count) {
    if (subscription_ == nullptr) {
      stanSubOptions* options = nullptr;
      stanSubOptions_Create(&options);
      stanSubOptions_DeliverAllAvailable(options);
      stanSubOptions_SetManualAckMode(options, true);
      stanSubOptions_SetAckWait(options, 100'000);
      EXPECT_EQ(
          stanConnection_Subscribe(&subscription_, connection_, "orders", Take, this, options),
          NATS_OK);
      stanSubOptions_Destroy(options);
    }
    std::unique_lock lock(mutex_);
    arrived_.wait_for(lock, seconds(30), [&] { return received_.size() >= count; });
    return received_;
  }

 private:
  static void Take(stanConnection*, stanSubscription*, const char*, stanMsg* message, void* self) {
    auto& client = *static_cast<OrdersClient*>(self);
    const std::lock_guard lock(client.mutex_);
    client.received_.emplace_back(stanMsg_GetData(message), stanMsg_GetDataLength(message));
    stanMsg_Destroy(message);
    client.arrived_.notify_all();
  }

  stanConnection* connection_ = nullptr;
  stanSubscription* subscription_ = nullptr;
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::vector<std::string> received_;
};

class EmbeddedServerTest : public ::testing::Test {
 protected:
  std::string PathOf(const std::string& name) const { return folder_.path() + "/" + name; }

  std::vector<std::string> FileStore(std::vector<std::string> flags = {},
                                     const std::string& name = "store") const {
    flags.insert(flags.end(), {"-st", "FILE", "-dir", PathOf(name)});
    return flags;
  }

  std::string StoredMessages(const std::string& name = "store") const {
    std::ostringstream bytes;
    bytes << std::ifstream(PathOf(name) + "/orders/msgs.1.dat").rdbuf();
    EXPECT_NE(bytes.str(), "");
    return bytes.str();
  }

 private:
  env::TemporaryDirectory folder_;
};

TEST_F(EmbeddedServerTest, RestartKeepsTheKeyTheArgumentsAndThePort) {
  auto server = EmbeddedServer::Start({.arguments = FileStore({"-cid", "mine"}), .key = "secret"});
  ASSERT_TRUE(server) << server.error();
  const std::string url = server->url();
  EXPECT_THAT(url, ::testing::StartsWith("nats://127.0.0.1:"));
  OrdersClient(*server).Publish("first order");
  EXPECT_THAT(StoredMessages(), Not(HasSubstr("first order")));
  ASSERT_TRUE(server->Restart());
  EXPECT_EQ(server->url(), url);
  EXPECT_EQ(server->cluster_id(), "mine");
  EXPECT_THAT(OrdersClient(*server).Read(1), ElementsAre("first order"));
  EXPECT_THAT(server->log(), Not(HasSubstr("secret")));

  ASSERT_TRUE(server->Restart({.key = ""}));
  OrdersClient(*server).Publish("second order");
  EXPECT_THAT(StoredMessages(), HasSubstr("second order"));
}

TEST_F(EmbeddedServerTest, KillSkipsTheShutdownAndKeepsAcknowledgedMessages) {
  auto server = EmbeddedServer::Start({.arguments = FileStore(), .key = "secret"});
  OrdersClient(*server).Publish("first");
  server->Kill();
  server->Stop();
  EXPECT_FALSE(server->running());
  EXPECT_EQ(server->failure(), "");
  EXPECT_EQ(server->Barrier().error(), "the server is not running");
  EXPECT_THAT(server->log(), Not(HasSubstr("Shutting down")));
  ASSERT_TRUE(server->Restart());
  EXPECT_TRUE(server->Barrier());
  EXPECT_THAT(OrdersClient(*server).Read(1), ElementsAre("first"));
  server->Stop();
  EXPECT_TRUE(server->WaitForLog("Shutting down", seconds(0)));
  ASSERT_TRUE(server->Restart());
  EXPECT_FALSE(server->WaitForLog("Shutting down", seconds(0)));
}

TEST_F(EmbeddedServerTest, AdvanceFiresTimersWithEitherClock) {
  for (const char* clock : {"real", "virtual"}) {
    auto server = EmbeddedServer::Start({.arguments = {"--clock", clock}});
    OrdersClient client(*server);
    client.Publish("first");
    EXPECT_THAT(client.Read(1), ElementsAre("first"));
    EXPECT_TRUE(server->Advance(seconds(101)));
    EXPECT_THAT(client.Read(2), ElementsAre("first", "first"));
    EXPECT_FALSE(server->Advance(seconds(-1)));
    EXPECT_FALSE(server->Advance(std::chrono::nanoseconds::max()));
  }
}

TEST_F(EmbeddedServerTest, ClientsOutliveAnAdvanceAndTheClockOutlivesAStop) {
  for (const char* clock : {"real", "virtual"}) {
    auto server =
        EmbeddedServer::Start({.arguments = FileStore({"--clock", clock, "-ma", "1h"}, clock)});
    {
      OrdersClient client(*server);
      client.Publish("expired");
      EXPECT_TRUE(server->Advance(minutes(40)));
      client.Publish("kept");
    }
    server->Stop();
    EXPECT_TRUE(server->Advance(minutes(40)));
    ASSERT_TRUE(server->Restart());
    EXPECT_THAT(OrdersClient(*server).Read(1), ElementsAre("kept"));
  }
}

TEST_F(EmbeddedServerTest, TheSeedDeterminesTheStoredBytes) {
  const auto stored = [this](const std::string& name, int64_t seed) {
    auto server = EmbeddedServer::Start(
        {.arguments = FileStore({"--clock", "virtual"}, name), .key = "secret", .seed = seed});
    OrdersClient(*server).Publish("first");
    return StoredMessages(name);
  };
  const std::string bytes = stored("a", 1);
  EXPECT_EQ(stored("b", 1), bytes);
  EXPECT_NE(stored("c", 2), bytes);
}

TEST_F(EmbeddedServerTest, AFailedStartNamesItsCauseAndCanBeRepeated) {
  const auto other = EmbeddedServer::Start();
  const std::string taken = other->url().substr(other->url().rfind(':') + 1);
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{"-encrypt"}, "encryption key required"},
      {{"-no_such_flag"}, "no_such_flag"},
      {{"-c", PathOf("missing.conf")}, "missing.conf"},
      {{"-l", PathOf("missing/log")}, "missing/log"},
      {{"--clock", "sundial"}, "sundial"},
      {{"-clustered"}, "MEMORY"},
      {{"-v"}, "cannot print"},
      {{"-p", taken}, "address already in use"}};
  for (const auto& [arguments, cause] : cases) {
    auto server = EmbeddedServer::Start({.arguments = arguments});
    EXPECT_THAT(server.error(), HasSubstr(cause));
    EXPECT_EQ(server->failure(), server.error());
    EXPECT_THAT(server->Advance(seconds(1)).error(), HasSubstr(cause));
    EXPECT_TRUE(server->Restart({.arguments = {"-st", "MEMORY"}}));
    EXPECT_EQ(server->failure(), "");
  }
}

TEST_F(EmbeddedServerTest, TheEnvironmentIsReadOnlyOnRequest) {
  std::ofstream(PathOf("stan.conf")) << "streaming { cluster_id: $EMBEDDED_TEST_CLUSTER }\n";
  ::setenv("NATS_STREAMING_ENCRYPTION_KEY", "secret", 1);
  ::setenv("EMBEDDED_TEST_CLUSTER", "mine", 1);
  for (const std::string& flag : {std::string("-encrypt"), "-c=" + PathOf("stan.conf")}) {
    auto server = EmbeddedServer::Start({.arguments = {flag}});
    EXPECT_FALSE(server.ok());
    EXPECT_TRUE(server->Restart({.read_environment = true})) << server->failure();
  }
  ::unsetenv("NATS_STREAMING_ENCRYPTION_KEY");
}

TEST_F(EmbeddedServerTest, TheProcessKeepsItsSignalHandlersAndDescriptors) {
  const auto process_state = [] {
    std::vector<void (*)(int)> handlers;
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1, SIGPIPE, SIGBUS}) {
      struct sigaction action = {};
      ::sigaction(signal, nullptr, &action);
      handlers.push_back(action.sa_handler);
    }
    const std::filesystem::directory_iterator descriptors("/proc/self/fd");
    return std::pair(handlers, std::distance(descriptors, {}));
  };
  const auto before = process_state();
  {
    auto server = EmbeddedServer::Start({.arguments = FileStore({"-m", "-1"}), .key = "secret"});
    ASSERT_TRUE(server) << server.error();
    EXPECT_EQ(process_state().first, before.first);
    server->Kill();
    EXPECT_TRUE(server->Restart());
  }
  // libnats may still be closing the sockets of earlier tests.
  EXPECT_LE(process_state().second, before.second);
}

TEST_F(EmbeddedServerTest, SeveralServersRunAtOnce) {
  (void)nats_Open(-1);
  std::vector<std::jthread> threads;
  for (const char* name : {"a", "b", "c", "d"}) {
    threads.emplace_back([this, name] {
      auto server = EmbeddedServer::Start({.arguments = FileStore({}, name), .key = name});
      OrdersClient(*server).Publish(name);
      EXPECT_TRUE(server->Restart());
      EXPECT_THAT(OrdersClient(*server).Read(1), ElementsAre(name));
    });
  }
}

TEST_F(EmbeddedServerTest, AStandbyTakesOverFromAKilledServer) {
  auto nats = EmbeddedServer::Start({.arguments = {"-cid", "unused"}});
  const EmbeddedServer::Options member = {
      .arguments = FileStore({"-ns", nats->url(), "-ft_group", "pair"}), .key = "secret"};
  auto active = EmbeddedServer::Start(member);
  ASSERT_TRUE(active->WaitForLog("Streaming Server is ready")) << active->log();
  auto standby = EmbeddedServer::Start(member);
  OrdersClient(*active).Publish("first");
  active->Kill();
  ASSERT_TRUE(standby->WaitForLog("Streaming Server is ready")) << standby->log();
  EXPECT_THAT(OrdersClient(*standby).Read(1), ElementsAre("first"));
}

TEST_F(EmbeddedServerTest, AClusterNodeWithTheWrongKeyFailsWithoutEndingTheProcess) {
  auto node = EmbeddedServer::Start(
      {.arguments = FileStore({"-clustered", "-cluster_bootstrap", "-cluster_node_id", "a",
                               "-cluster_log_path", PathOf("raft"), "--clock", "virtual"}),
       .key = "secret"});
  ASSERT_TRUE(node->Advance(seconds(10))) << node->log();
  OrdersClient(*node).Publish("first");
  node->Kill();
  EXPECT_THAT(node->Restart({.key = "another"}).error(), HasSubstr("authentication failed"));
  ASSERT_TRUE(node->Restart({.key = "secret"}));
  ASSERT_TRUE(node->Advance(seconds(10)));
  EXPECT_THAT(OrdersClient(*node).Read(1), ElementsAre("first"));
}

}  // namespace
}  // namespace atrest
