// Three of Debian's nats-servers as one cluster: what happens to nodes, and that all comes to rest.
#include "harness/drivers/jetstream/cluster_driver.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <thread>
#include <vector>

#include "harness/conformance/execute/targets/registry.h"

namespace atrest::driver {
namespace {

using verdict::Observation;

const std::map<std::string, std::string> kKeys = {{"k", "the key"}, {"wrong", "another"}};

class JetstreamClusterTest : public testing::Test {
 protected:
  void SetUp() override {
    auto made = MakeDriver("nats-server", {});
    ASSERT_TRUE(made.ok()) << made.status().message();
    driver_ = std::move(made).value();
    ASSERT_TRUE(driver_->MakeNodes({3, {}, {}}).ok());
  }

  static scenario::Start With(const std::string& key) {
    scenario::Start start;
    start.settings.key_option = key;
    return start;
  }
  void Start() {
    const Observation seen = Do(With("k"));
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    ASSERT_NE(started, nullptr);
    ASSERT_TRUE(started->ok) << started->refusal;
  }
  Observation Do(const scenario::Action& action) {
    auto seen = driver::Do(*driver_, action, kKeys);
    EXPECT_TRUE(seen.ok()) << seen.status().message();
    return seen.ok() ? std::move(seen).value() : Observation();
  }
  verdict::Outcome DoTo(const std::string& node, const scenario::Action& action) {
    auto seen = driver_->ActOn({node}, action, kKeys);
    EXPECT_TRUE(seen.ok()) << seen.status().message();
    return seen.ok() ? seen.value().front().outcome : verdict::Outcome();
  }
  std::vector<std::string> Payloads(const std::string& stream) {
    const Observation seen = Do(scenario::Read{stream});
    std::vector<std::string> payloads;
    const auto* read = std::get_if<verdict::Read>(&seen.outcome);
    if (read == nullptr || !read->error.empty())
      return {"not read: " + (read == nullptr ? "" : read->error)};
    for (const verdict::Delivery& each : read->deliveries) payloads.push_back(each.payload);
    return payloads;
  }
  // Of the stream "s". A node that catches up from a snapshot may first discard its empty block.
  uint64_t BytesInBlocksOf(const std::string& node) const {
    uint64_t bytes = 0;
    for (const char* block : {"1.blk", "2.blk"}) {
      std::error_code error;
      const uint64_t size = std::filesystem::file_size(
          driver_->DirectoryOf(node) + "/jetstream/$G/streams/s/msgs/" + block, error);
      if (!error) bytes += size;
    }
    return bytes;
  }

  std::unique_ptr<Driver> driver_;
};

TEST_F(JetstreamClusterTest, ACheckOfTheStateReadsTheNumbersOfEveryReplica) {
  driver_->WatchState();
  Start();
  scenario::MakeStream stream{"s"};
  stream.replicas = 3;
  Do(scenario::JetstreamStep(stream));
  Do(scenario::Publish{"s", {"one", "two"}});
  // A change of leader during the step leaves it without a state.
  Observation seen;
  for (int attempt = 0; attempt < 5 && !seen.state; ++attempt)
    seen = Do(scenario::JetstreamStep(scenario::CheckState{"s"}));
  ASSERT_TRUE(seen.state);
  const auto& numbers = seen.state->streams.front().replicas;
  const auto count = std::ranges::find(numbers, "message_count", &verdict::ReplicaNumber::bound);
  ASSERT_NE(count, numbers.end());
  EXPECT_EQ(count->by_node, (std::map<std::string, uint64_t>{{"a", 2}, {"b", 2}, {"c", 2}}));
}

TEST_F(JetstreamClusterTest, AnEmptiedNodeGetsItsReplicaAgainFromTheOthers) {
  const std::vector<std::string> all = {"one", "two", "three"};
  Start();
  scenario::MakeStream stream{"s"};
  stream.replicas = 3;
  const Observation made = Do(scenario::JetstreamStep(stream));
  ASSERT_TRUE(std::holds_alternative<verdict::Answered>(made.outcome));
  EXPECT_EQ(std::get<verdict::Answered>(made.outcome).error, "");
  Do(scenario::Publish{"s", {"one", "two"}});
  const auto leader = driver_->NodesOf("leader");
  ASSERT_TRUE(leader.ok()) << leader.status().message();
  const std::string node = driver_->NodesOf("follower").value().front();
  EXPECT_NE(leader.value().front(), node);

  EXPECT_TRUE(std::holds_alternative<verdict::Done>(DoTo(node, scenario::Kill{})));
  Do(scenario::Publish{"s", {"three"}});
  EXPECT_EQ(Payloads("s"), all);
  const std::string store = driver_->DirectoryOf(node) + "/jetstream";
  ASSERT_TRUE(driver_->files().Exists(store));
  ASSERT_TRUE(driver_->files().RemoveAll(store).ok());
  const auto started = DoTo(node, With("k"));
  ASSERT_TRUE(std::holds_alternative<verdict::Started>(started));
  EXPECT_TRUE(std::get<verdict::Started>(started).ok);
  EXPECT_TRUE(std::holds_alternative<verdict::Done>(DoTo(node, scenario::Await{})));
  // The node counts as current while it still copies the messages. If it were stopped then, it
  // could be elected with an empty replica.
  const auto has_replica = [&] {
    const uint64_t bytes = BytesInBlocksOf(node);
    return bytes > 0 && bytes >= BytesInBlocksOf(leader.value().front());
  };
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (!has_replica() && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  ASSERT_TRUE(has_replica());

  Do(scenario::Stop{});
  Start();
  EXPECT_EQ(Payloads("s"), all);
}

TEST_F(JetstreamClusterTest, AnElectedNodeLeadsTheStreamsOfEveryAccount) {
  scenario::Start start = With("k");
  start.settings.accounts = {"SHOP", "BANK"};
  start.settings.system_account = "SYS";
  ASSERT_TRUE(std::get<verdict::Started>(Do(start).outcome).ok);
  scenario::MakeStream stream{"s"};
  stream.replicas = 3;
  for (const std::string& account : start.settings.accounts) {
    Do(scenario::JetstreamStep(scenario::UseAccount{account}));
    EXPECT_EQ(std::get<verdict::Answered>(Do(scenario::JetstreamStep(stream)).outcome).error, "");
  }
  ASSERT_TRUE(std::holds_alternative<verdict::Done>(DoTo("a", scenario::Elect{})));
  Do(scenario::Wait{0});  // Takes what the nodes have logged so far.

  const Observation seen = driver_->ActOn({"b"}, scenario::Elect{}, kKeys).value().front();
  ASSERT_TRUE(std::holds_alternative<verdict::Done>(seen.outcome));
  EXPECT_EQ(driver_->NodesOf("leader").value().front(), "b");
  for (const std::string& account : start.settings.accounts) {
    const std::string leads = "new stream leader for '" + account + " > s'";
    EXPECT_TRUE(std::ranges::any_of(seen.log, [&](const verdict::LogLine& line) {
      return line.text.ends_with(leads);
    })) << account;
  }
}

// Two clusters have the same names, so only the password keeps them apart.
TEST_F(JetstreamClusterTest, ANodeRefusesARouteWithoutThePassword) {
  const Observation seen = driver_->ActOn({"a"}, With("k"), kKeys).value().front();
  const auto listens = std::ranges::find_if(seen.log, [](const verdict::LogLine& line) {
    return line.text.starts_with("Listening for route connections on ");
  });
  ASSERT_NE(listens, seen.log.end());
  const std::string address = listens->text.substr(listens->text.rfind(' ') + 1);

  auto stranger = MakeDriver("nats-server", {}).value();
  scenario::Start start;
  start.settings.config =
      "server_name: b\ncluster { name: tc, listen: \"127.0.0.1:-1\", routes: "
      "[\"nats://" +
      address + "\"] }\n";
  ASSERT_TRUE(driver::Do(*stranger, start, kKeys).ok());
  std::string output;
  constexpr int kLooksMax = 3'000;
  for (int i = 0; i < kLooksMax && output.find("authentication error") == std::string::npos; ++i) {
    Do(scenario::Wait{10});
    output += driver_->TakeOutput();
  }
  EXPECT_NE(output.find("authentication error"), std::string::npos) << output;
}

}  // namespace
}  // namespace atrest::driver
