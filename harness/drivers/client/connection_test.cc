#include "harness/drivers/client/connection.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>

#include "harness/drivers/client/testing/fake_nats.h"

namespace atrest::client {
namespace {

using driver::FakeNats;

constexpr Duration kLongWait(30'000);

Result<std::unique_ptr<Connection>> OpenTo(const FakeNats& server, bool is_users, Duration limit) {
  if (!is_users) return Connection::OpenLocal({server.port()}, limit);
  ServerAddress address;
  address.url = "nats://127.0.0.1:" + std::to_string(server.port());
  return Connection::Open(address, "test", limit);
}

// The limit also applies to the handshake, which can miss it on a busy machine.
std::unique_ptr<Connection> OpenWithShortLimit(const FakeNats& server, bool is_users) {
  auto opened = OpenTo(server, is_users, Duration(50));
  for (Duration limit(100); !opened.ok() && limit < kLongWait; limit *= 2)
    opened = OpenTo(server, is_users, limit);
  return std::move(opened).value();
}

TEST(ClientConnectionTest, AskAllReturnsTheAnswersInTheOrderOfTheRequests) {
  std::vector<FakeNats::Message> requests;
  const FakeNats server([&](FakeNats::Client& client, const FakeNats::Message& message) {
    requests.insert(requests.begin(), message);
    if (requests.size() < 3) return true;
    for (const auto& request : requests) client.Deliver(request.reply, "re " + request.payload);
    return true;
  });
  const auto connection = Connection::OpenLocal({server.port()}, kLongWait).value();
  EXPECT_EQ(connection->AskAll("echo", {"a", "", "c"}).value(),
            (std::vector<std::string>{"re a", "re ", "re c"}));
}

// Lists of known failures match the messages in the next two tests.
TEST(ClientConnectionTest, ASubjectWithoutAListenerIsNotFound) {
  const FakeNats server;
  const auto connection = Connection::OpenLocal({server.port()}, kLongWait).value();
  for (const Status& status :
       {connection->Ask("nobody", "").status(), connection->AskAll("nobody", {""}).status()}) {
    EXPECT_EQ(status.code(), Code::kNotFound);
    EXPECT_EQ(status.message(), "No responders available for request");
  }
}

TEST(ClientConnectionTest, ASilentServerCausesATimeout) {
  const FakeNats server([](FakeNats::Client&, const FakeNats::Message&) { return true; });
  const auto connection = OpenWithShortLimit(server, /*is_users=*/false);
  for (const Status& status :
       {connection->Ask("silent", "").status(), connection->AskAll("silent", {""}).status(),
        connection->Listen().value()->Require(Duration(1)).status()}) {
    EXPECT_EQ(status.code(), Code::kTimeout);
    EXPECT_EQ(status.message(), "Timeout");
  }
}

TEST(ClientConnectionTest, AServerThatFreezesAfterItsGreetingCausesATimeout) {
  for (const bool is_users : {false, true}) {
    FakeNats server;
    const auto earlier = OpenTo(server, is_users, kLongWait).value();
    server.IgnorePings();
    EXPECT_EQ(OpenTo(server, is_users, Duration(200)).status().code(), Code::kTimeout);
    EXPECT_EQ(earlier->Ask("nobody", "").status().code(), Code::kNotFound);
  }
}

TEST(ClientConnectionTest, AServerThatStopsReadingCausesATimeout) {
  const std::string large(size_t{48} << 20, 'x');  // The socket buffers hold less than this.
  for (const bool is_users : {false, true}) {
    std::promise<void> end;
    const FakeNats server([ended = end.get_future().share()](auto&, const auto&) {
      ended.wait();
      return true;
    });
    const auto asking = OpenWithShortLimit(server, is_users);
    const auto sending = OpenWithShortLimit(server, is_users);
    for (Connection* connection : {asking.get(), sending.get()})
      EXPECT_EQ(connection->Ask("freeze", "").status().code(), Code::kTimeout);
    EXPECT_EQ(asking->Ask("large", large).status().code(), Code::kTimeout);
    EXPECT_EQ(sending->Send("large", "", {}, AsBytes(large)).code(), Code::kTimeout);
    end.set_value();
  }
}

// The library copies a large answer for long enough that its subscription often ends meanwhile.
TEST(ClientConnectionTest, ASubscriptionMayEndWhileItsAnswersArrive) {
  const std::string large(size_t{256} << 10, 'x');
  const FakeNats server([&](FakeNats::Client& client, const FakeNats::Message& message) {
    if (message.subject != "flood") return false;
    for (int i = 0; i < 8; ++i) client.Deliver(message.reply, large);
    return true;
  });
  const auto connection = Connection::OpenLocal({server.port()}, kLongWait).value();
  for (int round = 0; round < 1000; ++round) {
    const auto answers = connection->Listen().value();
    ASSERT_TRUE(connection->Send("flood", answers->subject(), {}, {}).ok());
    ASSERT_EQ(answers->Require(kLongWait).value().payload.size(), large.size());
  }
}

TEST(ClientConnectionTest, OnlyAConnectionToTheUsersServerReportsInvalidInput) {
  const FakeNats server;
  const std::vector<Header> nameless = {{"", "value"}};
  const auto remote = OpenTo(server, /*is_users=*/true, kLongWait).value();
  EXPECT_EQ(remote->Send("subject", "", nameless, {}).code(), Code::kInvalid);
  const auto local = Connection::OpenLocal({server.port()}, kLongWait).value();
  EXPECT_EQ(local->Send("subject", "", nameless, {}).code(), Code::kIo);
}

// The system completes connections to a socket that listens, although nobody accepts them.
TEST(ClientConnectionTest, AHandshakeWithAFrozenServerTimesOut) {
  const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in local = {};
  local.sin_family = AF_INET;
  local.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* const generic = reinterpret_cast<sockaddr*>(&local);
  socklen_t size = sizeof local;
  ASSERT_EQ(::bind(listener, generic, size), 0);
  ASSERT_EQ(::listen(listener, 1), 0);
  ASSERT_EQ(::getsockname(listener, generic, &size), 0);
  ServerAddress address;
  address.url = "127.0.0.1:" + std::to_string(ntohs(local.sin_port));
  address.is_tls_first = true;
  EXPECT_EQ(Connection::Open(address, "test", Duration(50)).status().code(), Code::kTimeout);
  ::close(listener);
}

TEST(ClientConnectionTest, AnAddressIsShownWithoutItsPasswords) {
  ServerAddress address;
  address.url = "nats://user:p@ss@one:4222,token@two";
  EXPECT_EQ(address.Shown(), "nats://one:4222,two");
}

}  // namespace
}  // namespace atrest::client
