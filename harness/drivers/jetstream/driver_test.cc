// Debian's nats-server as a target: what each step does to it, and what is seen of its ends.
#include "harness/drivers/jetstream/driver.h"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <string>
#include <thread>
#include <vector>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/jetstream/configuration.h"

namespace atrest::driver {
namespace {

using scenario::Settings;
using verdict::Observation;

const std::map<std::string, std::string> kKeys = {{"old", "the old key"},
                                                  {"new", "the new key"},
                                                  {"odd", std::string("\0\1\"\\$ {}#\xff\n", 11)}};

// A target with an empty store. Every step of it must be one that the harness can do.
class JetstreamDriverTest : public testing::Test {
 protected:
  void SetUp() override {
    auto made = MakeDriver("nats-server", {});
    ASSERT_TRUE(made.ok()) << made.status().message();
    driver_ = std::move(made).value();
  }

  static Settings Sealed(const std::string& key, const std::string& cipher = "AES") {
    Settings settings;
    settings.key_option = key;
    settings.cipher = cipher;
    return settings;
  }
  Observation Do(const scenario::Action& action) {
    auto seen = driver::Do(*driver_, action, kKeys);
    EXPECT_TRUE(seen.ok()) << seen.status().message();
    return seen.ok() ? std::move(seen).value() : Observation();
  }
  void Start(const Settings& settings) {
    const Observation seen = Do(scenario::Start{settings});
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    ASSERT_NE(started, nullptr);
    ASSERT_TRUE(started->ok) << started->refusal;
  }
  std::string Answer(const scenario::JetstreamStep& step) {
    const Observation seen = Do(step);
    const auto* answered = std::get_if<verdict::Answered>(&seen.outcome);
    return answered == nullptr ? "(no answer)" : answered->error;
  }
  void Publish(const std::string& subject, const std::vector<std::string>& payloads) {
    const Observation seen = Do(scenario::Publish{subject, payloads});
    const auto* published = std::get_if<verdict::Published>(&seen.outcome);
    ASSERT_NE(published, nullptr);
    EXPECT_EQ(published->acked, payloads.size()) << published->error;
  }
  // "1 foo a, 3 foo c*": sequences, subjects, payloads; a star is a message that came before.
  static std::string Shown(const Observation& seen) {
    const auto* read = std::get_if<verdict::Read>(&seen.outcome);
    if (read == nullptr) return "(not read)";
    std::string text = read->error;
    for (const verdict::Delivery& each : read->deliveries) {
      text += (text.empty() ? "" : ", ") + std::to_string(each.sequence) + " " + each.subject +
              " " + each.payload + (each.redelivered ? "*" : "");
    }
    return text;
  }
  std::string Read(const std::string& stream) { return Shown(Do(scenario::Read{stream})); }

  // What CONSUMER's state on disk is when it is no more as BEFORE. The server writes it a moment
  // behind the clients, and one that is told to end meanwhile may leave an empty file.
  std::string AwaitState(const std::string& stream, const std::string& consumer,
                         const std::string& before) {
    const std::string file =
        driver_->directory() + "/jetstream/$G/streams/" + stream + "/obs/" + consumer + "/o.dat";
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (std::chrono::steady_clock::now() < until) {
      const auto bytes = env::ReadWhole(driver_->files(), file, 1 << 16);
      std::string state = bytes.ok() ? std::string(AsText(bytes.value())) : "";
      if (!state.empty() && state != before) return state;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    ADD_FAILURE() << "the state of " << consumer << " is not written";
    return "";
  }

  std::unique_ptr<Driver> driver_;
};

// Forty clients, each with the stream of its number.
template <typename MakeAction>
std::vector<Observation> SideBySide(Driver& driver, const MakeAction& action_on) {
  std::vector<scenario::Action> actions;
  for (size_t i = 0; i < 40; ++i) actions.emplace_back(action_on("s" + std::to_string(i)));
  std::vector<ClientAction> steps;
  for (size_t i = 0; i < actions.size(); ++i) steps.push_back({i, &actions[i]});
  return driver.ActSideBySide(steps).value();
}

TEST_F(JetstreamDriverTest, ClientsSideBySideGetTheirOwnAnswersAndKeepWhatTheyFetched) {
  using Name = const std::string&;
  Start(Sealed("old"));
  const auto made = SideBySide(*driver_, [](Name s) { return scenario::MakeStream{s, {s}}; });
  SideBySide(*driver_, [](Name s) { return scenario::Publish{s, {"of " + s}}; });
  SideBySide(*driver_, [](Name s) { return scenario::MakeConsumer{s, "c"}; });
  EXPECT_EQ(Answer(scenario::RemoveStream{"s7"}), "");
  const auto fetched = SideBySide(*driver_, [](Name s) { return scenario::Fetch{s, "c", 1}; });
  const auto acked = SideBySide(*driver_, [](Name s) { return scenario::AckFetched{s, "c", {1}}; });
  ASSERT_EQ(acked.size(), 40U);
  for (size_t i = 0; i < acked.size(); ++i) {
    const std::string name = "s" + std::to_string(i);
    const std::string message = std::string("1 ").append(name).append(" of ").append(name);
    EXPECT_NE(made.at(i).answer.find('"' + name + '"'), std::string::npos);
    EXPECT_EQ(Shown(fetched.at(i)), i == 7 ? "stream not found (10059)" : message);
    EXPECT_EQ(std::get<verdict::Answered>(acked[i].outcome).error.empty(), i != 7);
  }
}

TEST_F(JetstreamDriverTest, StepsSideBySideEndWhereTheServerIsGone) {
  const auto read = [](const std::string& stream) { return scenario::Read{stream}; };
  Start(Sealed("old"));
  EXPECT_EQ(SideBySide(*driver_, read).size(), 40U);
  ASSERT_EQ(::kill(driver_->process().value_or(INT32_MAX), SIGKILL), 0);
  const std::vector<Observation> seen = SideBySide(*driver_, read);
  ASSERT_FALSE(seen.empty());
  EXPECT_TRUE(std::holds_alternative<verdict::Crashed>(seen.back().outcome));
}

TEST_F(JetstreamDriverTest, WhatIsPublishedIsReadAgainWithTheKeyAndOnlyWithIt) {
  Start(Sealed("old"));
  EXPECT_EQ(Answer(scenario::MakeStream{"orders", {"order.*"}}), "");
  Publish("order.1", {"one", ""});
  Publish("order.2", {"three"});
  const std::string all = "1 order.1 one, 2 order.1 , 3 order.2 three";
  EXPECT_EQ(Read("orders"), all);
  EXPECT_EQ(Read("nothing"), "stream not found (10059)");
  Do(scenario::Stop{});
  Start(Sealed("new"));
  EXPECT_EQ(Read("orders"), "stream not found (10059)");
  Do(scenario::Kill{});
  Start(Sealed("old"));
  EXPECT_EQ(Read("orders"), all);
  EXPECT_TRUE(
      driver_->files().Exists(driver_->directory() + "/jetstream/$G/streams/orders/msgs/1.blk"));
}

TEST_F(JetstreamDriverTest, AKeyMayHaveAnyBytesAndIsShownNowhere) {
  Start(Sealed("odd", "chacha"));
  EXPECT_EQ(Answer(scenario::MakeStream{"s"}), "");
  Publish("s", {"one"});
  Do(scenario::Stop{});
  Start(Sealed("odd", "chacha"));
  EXPECT_EQ(Read("s"), "1 s one");
  Do(scenario::Stop{});
  const std::string output = driver_->TakeOutput();
  EXPECT_NE(output.find("ChaCha20-Poly1305"), std::string::npos) << output;
  EXPECT_EQ(output.find(kKeys.at("odd").substr(1)), std::string::npos);
  EXPECT_EQ(QuotedForNats(kKeys.at("odd")), R"("\x00\x01\x22\x5c\x24\x20\x7b\x7d\x23\xff\x0a")");
}

TEST_F(JetstreamDriverTest, AReloadedKeyIsRefusedAndStandsInTheServersLogAlone) {
  Start(Sealed("old"));
  const Observation seen = Do(scenario::JetstreamStep(scenario::Reload{"new"}));
  ASSERT_TRUE(std::holds_alternative<verdict::Answered>(seen.outcome));
  std::string log;
  for (const verdict::LogLine& line : seen.log) log += line.text + '\n';
  EXPECT_NE(log.find("config reload not supported"), std::string::npos) << log;
  EXPECT_NE(log.find("<key old>"), std::string::npos);
  EXPECT_EQ(log.find(kKeys.at("new")), std::string::npos);
  EXPECT_NE(driver_->TakeOutput().find(kKeys.at("new")), std::string::npos);
}

TEST_F(JetstreamDriverTest, DeletesAndPurgesTakeOutWhatTheyName) {
  Start({});
  EXPECT_EQ(Answer(scenario::MakeStream{"s", {"a", "b"}}), "");
  EXPECT_EQ(Answer(scenario::MakeStream{"s", {"a", "b"}}), "");
  EXPECT_EQ(Answer(scenario::MakeStream{"s", {"c"}}),
            "stream name already in use with a different configuration (10058)");
  Publish("a", {"1", "2", "3", "4", "5"});
  Publish("b", {"6", "7"});
  // Where some are missing already, 2.9 keeps fewer than it is told to.
  EXPECT_EQ(Answer(scenario::Purge{"s", "", 6}), "");
  EXPECT_EQ(Answer(scenario::RemoveMessages{"s", {2, 4}, /*erase=*/true}), "");
  EXPECT_EQ(Answer(scenario::RemoveMessages{"s", {4}}), "sequence 4 not found (10043)");
  EXPECT_EQ(Read("s"), "3 a 3, 5 a 5, 6 b 6, 7 b 7");
  EXPECT_EQ(Answer(scenario::Purge{"s", "b"}), "");
  EXPECT_EQ(Read("s"), "3 a 3, 5 a 5");
  EXPECT_EQ(Answer(scenario::RemoveStream{"s"}), "");
  EXPECT_EQ(Answer(scenario::RemoveStream{"s"}), "stream not found (10059)");
}

TEST_F(JetstreamDriverTest, ConsumersHandOutWhatIsNotAcked) {
  Start(Sealed("old"));
  EXPECT_EQ(Answer(scenario::MakeStream{"s"}), "");
  EXPECT_EQ(Answer(scenario::MakeConsumer{"s", "c", 1}), "");
  Publish("s", {"1", "2", "3"});
  EXPECT_EQ(Shown(Do(scenario::JetstreamStep(scenario::Fetch{"s", "c", 2}))), "1 s 1, 2 s 2");
  const std::string fetched = AwaitState("s", "c", "");
  EXPECT_EQ(Answer(scenario::AckFetched{"s", "c", {1}}), "");
  AwaitState("s", "c", fetched);
  EXPECT_EQ(Answer(scenario::AckFetched{"s", "c", {3}}), "it was not fetched");
  Do(scenario::Stop{});
  Start(Sealed("old"));
  EXPECT_EQ(Answer(scenario::AckFetched{"s", "c", {2}}), "");
  EXPECT_EQ(Shown(Do(scenario::JetstreamStep(scenario::Fetch{"s", "c"}))), "3 s 3")
      << driver_->TakeOutput();
  EXPECT_EQ(Shown(Do(scenario::JetstreamStep(scenario::Fetch{"s", "c"}))), "");
  Do(scenario::Wait{1'500});
  EXPECT_EQ(Shown(Do(scenario::JetstreamStep(scenario::Fetch{"s", "c"}))), "3 s 3*");
  EXPECT_EQ(Shown(Do(scenario::JetstreamStep(scenario::Fetch{"s", "x"}))),
            "consumer not found (10014)");
}

TEST_F(JetstreamDriverTest, ABucketIsMadeOnceAndKeepsItsLastValues) {
  Start({});
  scenario::MakeStream bucket{"KV_b"};
  bucket.bucket = true;
  EXPECT_EQ(Answer(bucket), "");
  Publish("$KV.b.k", {"1", "2"});
  EXPECT_EQ(Answer(bucket), "");
  EXPECT_EQ(Read("KV_b"), "2 $KV.b.k 2");
}

TEST_F(JetstreamDriverTest, ARefusedStartTellsWhy) {
  const Observation seen = Do(scenario::Start{Sealed("old", "rot13")});
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  ASSERT_NE(started, nullptr);
  EXPECT_FALSE(started->ok);
  EXPECT_EQ(started->exit_code, 1);
  EXPECT_EQ(started->refusal, "server.conf:3:2: Unknown cipher type: \"rot13\"");
  Start(Sealed("old"));
}

TEST_F(JetstreamDriverTest, AServerThatPanicsHasCrashed) {
  Start(Sealed("old"));
  EXPECT_EQ(Answer(scenario::MakeStream{"s"}), "");
  EXPECT_EQ(Answer(scenario::MakeConsumer{"s", "c"}), "");
  Publish("s", {"1"});
  Do(scenario::JetstreamStep(scenario::Fetch{"s", "c"}));
  Do(scenario::Stop{});
  const std::string state = driver_->directory() + "/jetstream/$G/streams/s/obs/c/o.dat";
  ASSERT_TRUE(env::WriteWhole(driver_->files(), state, AsBytes("8 bytes!")).ok());
  const Observation seen = Do(scenario::Start{Sealed("old")});
  const auto* crashed = std::get_if<verdict::Crashed>(&seen.outcome);
  ASSERT_NE(crashed, nullptr);
  EXPECT_TRUE(crashed->how.starts_with("exit 2, panic: runtime error: slice bounds out of range"))
      << crashed->how;
}

}  // namespace
}  // namespace atrest::driver
