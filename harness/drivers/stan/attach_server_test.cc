// Attached servers whose start hook says that they have started, and what they do then.
#include "harness/drivers/stan/attach_server.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "harness/drivers/client/testing/fake_nats.h"

namespace atrest::driver {
namespace {

using Client = FakeNats::Client;
using Message = FakeNats::Message;
constexpr char kPings[] = "_STAN.discover.test-cluster.pings";

// What a start comes to whose hook does COMMAND.
Result<verdict::Observation> Start(const FakeNats& server, const std::string& command) {
  DriverOptions options;
  options.hooks = {command, "true", "true", ""};
  const auto driver = MakeAttached("127.0.0.1:" + std::to_string(server.port()), options);
  EXPECT_TRUE(driver.ok()) << driver.status().message();
  return driver.value()->Start({}, {});
}

TEST(AttachServerTest, HasStartedWhenTheStreamingServerAnswers) {
  std::atomic<int> asked = 0;
  const FakeNats server([&](Client& client, const Message& message) {
    return message.subject == kPings && ++asked > 3 && client.Deliver(message.reply, "");
  });
  const auto seen = Start(server, "true");
  ASSERT_TRUE(seen.ok()) << seen.status().message();
  EXPECT_TRUE(std::get<verdict::Started>(seen.value().outcome).ok);
  EXPECT_EQ(asked, 4);
}

TEST(AttachServerTest, MayRefuseAfterItsPortWasOpen) {
  std::atomic<int> asked = 0;
  FakeNats* port = nullptr;
  FakeNats server([&](Client&, const Message& message) {
    if (message.subject == kPings && ++asked == 2) port->Stop();
    return false;
  });
  port = &server;
  const auto seen = Start(server,
                          "echo '[1] 2026/01/02 03:04:05.678901 [FTL] STREAM: Failed to start: no "
                          "key' >>$ATREST_LOG");
  ASSERT_TRUE(seen.ok()) << seen.status().message();
  const auto& started = std::get<verdict::Started>(seen.value().outcome);
  EXPECT_FALSE(started.ok);
  EXPECT_EQ(started.refusal, "no key");
  EXPECT_EQ(started.exit_code, std::nullopt);
}

TEST(AttachServerTest, OneThatKnowsNoPingsTakesAClient) {
  const FakeNats server([&](Client& client, const Message& message) {
    // Field 5 is the error: it refuses, and so it is there.
    return message.subject == "_STAN.discover.test-cluster" &&
           client.Deliver(message.reply, "\x2a\x02no");
  });
  const auto seen = Start(server, "true");
  ASSERT_TRUE(seen.ok()) << seen.status().message();
  EXPECT_TRUE(std::get<verdict::Started>(seen.value().outcome).ok);
}

TEST(AttachServerTest, DoesNotAskForAnOlderServer) {
  DriverOptions options;
  options.hooks = {"true", "true", "true", ""};
  const FakeNats server([](Client&, const Message&) { return false; });
  const auto driver = MakeAttached("127.0.0.1:" + std::to_string(server.port()), options);
  ASSERT_TRUE(driver.ok()) << driver.status().message();
  EXPECT_FALSE(driver.value()->Info().lacks.contains("older_server"));
}

TEST(AttachServerTest, AHookThatFailsHasRefused) {
  const FakeNats server;
  const auto seen =
      Start(server, "echo 'INFO starting' >>$ATREST_LOG; echo 'no such store' >&2; exit 3");
  ASSERT_TRUE(seen.ok()) << seen.status().message();
  const auto& started = std::get<verdict::Started>(seen.value().outcome);
  EXPECT_EQ(started.refusal, "no such store");
  EXPECT_EQ(started.exit_code, 3);
}

TEST(AttachServerTest, AHookThatStartsNoServerDecidesNothing) {
  const FakeNats server;
  for (const char* hook : {"exit 125", "/dev/null", "no-such-command", "sh /no/such/script"}) {
    const auto seen = Start(server, hook);
    ASSERT_TRUE(seen.ok()) << seen.status().message();
    EXPECT_TRUE(std::holds_alternative<verdict::Undecided>(seen.value().outcome)) << hook;
  }
}

}  // namespace
}  // namespace atrest::driver
