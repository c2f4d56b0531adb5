// A server that does not answer in time has timed out, with the limit that was asked for.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <variant>

#include "harness/conformance/targets/registry.h"
#include "harness/drivers/client/testing/fake_nats.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/process/suspension.h"

namespace atrest::driver {
namespace {

TEST(SlowServerTest, AMissingAnswerIsATimeout) {
  DriverOptions options;
  options.answer_ms = 100;
  options.patience = 2;
  const auto driver = MakeDriver("jetstream", options).value();
  ASSERT_TRUE(driver->Start({}, {}).ok());
  const int process = driver->process().value_or(0);
  ASSERT_GT(process, 0);
  ASSERT_TRUE(SuspendGroup(process, std::chrono::seconds(30)).ok());
  const verdict::Outcome outcome = driver->ActOnStream(scenario::MakeStream{"s"}).value().outcome;
  ASSERT_TRUE(std::holds_alternative<verdict::TimedOut>(outcome));
  EXPECT_EQ(std::get<verdict::TimedOut>(outcome).why, "the server did not answer within 200 ms");
}

// Returns the error of a restore of two chunks. Nobody listens to the requests with these numbers.
std::string RestoreWithUnheard(const std::set<int>& unheard) {
  std::atomic<int> requests = 0;
  const FakeNats server([&](FakeNats::Client& client, const FakeNats::Message& message) {
    if (message.subject == "chunks") {
      return !unheard.contains(++requests) &&
             client.Deliver(message.reply, message.payload.empty() ? "{}" : "");
    }
    client.Deliver(message.reply, R"({"deliver_subject": "chunks"})");
    if (message.subject.ends_with("SNAPSHOT.S")) {
      const std::string inbox = nlohmann::json::parse(message.payload).at("deliver_subject");
      for (const char* chunk : {"first", "second", ""}) client.Deliver(inbox, chunk);
    }
    return true;
  });
  JetstreamClients clients(std::chrono::seconds(30));
  clients.Meet({server.port()});
  EXPECT_TRUE(clients.Do(scenario::BackUpStream{"S", "copy"}).error.ok());
  return clients.Do(scenario::RestoreStream{"S", "copy"}).error.message();
}

TEST(SlowServerTest, ARestoreWaitsForALateSubscriptionButNotForOneThatHasEnded) {
  EXPECT_EQ(RestoreWithUnheard({1, 2}), "");
  EXPECT_EQ(RestoreWithUnheard({2}), "No responders available for request");
}

TEST(SlowServerTest, ACopyInAClusterGetsTheTimeThatTheServerTakesToAskItsOriginAgain) {
  // The pauses between so many polls alone exceed the time for an answer.
  constexpr int kPolls = 150;
  std::atomic<int> polls = 0;
  const FakeNats server([&](FakeNats::Client& client, const FakeNats::Message& message) {
    auto info = nlohmann::json::parse(R"({"config": {"mirror": {}}, "cluster": {"name": "C"}})");
    info["state"]["last_seq"] = ++polls;
    return client.Deliver(message.reply, info.dump());
  });
  JetstreamClients clients(std::chrono::seconds(2));
  clients.Meet({server.port()});
  scenario::AwaitStream step{"S"};
  step.last_sequence = kPolls;
  EXPECT_EQ(clients.Do(step).error.message(), "");
}

}  // namespace
}  // namespace atrest::driver
