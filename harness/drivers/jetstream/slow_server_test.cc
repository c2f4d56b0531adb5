// A server that does not answer in time has timed out, with the limit that was asked for.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <variant>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/testing/fake_nats.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/process/suspension.h"

namespace atrest::driver {
namespace {

TEST(SlowServerTest, AMissingAnswerIsATimeout) {
  DriverOptions options;
  options.answer_ms = 100;
  options.patience = 2;
  const auto driver = MakeDriver("nats-server", options).value();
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

TEST(SlowServerTest, ARestoreThatIsAnsweredLikeACreationIsNoAnswer) {
  const FakeNats server([](FakeNats::Client& client, const FakeNats::Message& message) {
    client.Deliver(message.reply, R"({"config": {}, "state": {"messages": 0}})");
    return !message.subject.ends_with("SNAPSHOT.S") ||
           client.Deliver(nlohmann::json::parse(message.payload).at("deliver_subject"), "");
  });
  JetstreamClients clients(std::chrono::seconds(30), {.is_cluster = true});
  clients.Meet({server.port()});
  ASSERT_TRUE(clients.Do(scenario::BackUpStream{"S", "copy"}).error.ok());
  EXPECT_EQ(clients.Do(scenario::RestoreStream{"S", "copy"}).trouble.message(), kRestoreNotBegun);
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

// Reads three messages from a cluster that first answers so many requests for them with `error`.
verdict::Read ReadDespite(int error, int refusals, client::Duration answer_max) {
  const FakeNats server([&](FakeNats::Client& client, const FakeNats::Message& request) {
    nlohmann::json answer;
    if (request.subject.ends_with("INFO.S")) {
      answer["state"]["last_seq"] = 3;
    } else if (refusals-- > 0) {
      answer["error"] = {{"err_code", error}, {"description", "refused"}};
    } else {
      answer["message"] = {{"seq", nlohmann::json::parse(request.payload).at("seq")}};
    }
    return client.Deliver(request.reply, answer.dump());
  });
  JetstreamClients clients(answer_max, {.is_cluster = true});
  clients.Meet({server.port()});
  return std::get<verdict::Read>(clients.Do(scenario::Read{"S"}).outcome);
}

TEST(SlowServerTest, AClusterThatIsTemporarilyUnavailableHasNoGap) {
  constexpr int kUnavailable = 10008;
  EXPECT_EQ(ReadDespite(kUnavailable, 2, std::chrono::seconds(60)).deliveries.size(), 3U);
  EXPECT_EQ(ReadDespite(kUnavailable, 1'000'000, std::chrono::seconds(4)).error, "refused (10008)");
  const verdict::Read gap = ReadDespite(client::kMessageNotFound, 2, std::chrono::seconds(60));
  EXPECT_EQ(gap.deliveries.size(), 2U);
  EXPECT_EQ(gap.error, "");
}

TEST(SlowServerTest, AReadDoesNotEndWhereALaggingFollowerDoes) {
  const FakeNats server([](FakeNats::Client& client, const FakeNats::Message& request) {
    auto answer = nlohmann::json::parse(R"({"state": {"last_seq": 0},
        "cluster": {"leader": "a", "replicas": [{"name": "a"}, {"name": "c"}]}})");
    if (request.subject.ends_with("GET.S"))
      answer = {{"message", {{"seq", nlohmann::json::parse(request.payload).value("seq", 3)}}}};
    return client.Deliver(request.reply, answer.dump());
  });
  JetstreamClients clients(std::chrono::seconds(30), {.is_cluster = true});
  clients.Meet({server.port()});
  EXPECT_EQ(std::get<verdict::Read>(clients.Do(scenario::Read{"S"}).outcome).deliveries.size(), 3U);
}

}  // namespace
}  // namespace atrest::driver
