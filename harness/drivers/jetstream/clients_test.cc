// The clients against the installed nats-server.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/scenario/series.h"

namespace atrest::driver {
namespace {

using scenario::JetstreamStep;
using Strings = std::vector<std::string>;

class JetstreamClientsTest : public testing::Test {
 protected:
  void Start(const scenario::Settings& settings = {}) {
    driver_ = MakeDriver("nats-server", {}).value();
    ASSERT_TRUE(Perform<verdict::Started>(scenario::Start{settings}).ok);
  }
  // Throws if the step has another kind of outcome.
  template <typename Outcome>
  Outcome Perform(const scenario::Action& action) {
    return std::get<Outcome>(Do(*driver_, action, {}).value().outcome);
  }
  std::string ErrorOf(const JetstreamStep& step) { return Perform<verdict::Answered>(step).error; }
  void Fill(const scenario::MakeStream& stream, const Strings& payloads) {
    ASSERT_EQ(ErrorOf(stream), "");
    ASSERT_EQ(Perform<verdict::Published>(scenario::Publish{stream.stream, payloads}).error, "");
  }
  Strings Payloads(const scenario::Action& action) {
    const auto read = Perform<verdict::Read>(action);
    Strings payloads;
    for (const verdict::Delivery& delivery : read.deliveries) payloads.push_back(delivery.payload);
    if (!read.error.empty()) payloads.push_back(read.error);
    return payloads;
  }
  Strings Fetched() { return Payloads(JetstreamStep(scenario::Fetch{"S", "C"})); }
  // Returns the release of the server, such as "2.9.10".
  std::string ServerRelease() const {
    const std::string version = driver_->Info().version;
    return version.substr(version.find_first_of("0123456789"));
  }

 private:
  std::unique_ptr<Driver> driver_;
};

TEST_F(JetstreamClientsTest, HeadersAreReadAndFetchedAndDuplicatesAreCounted) {
  Start();
  ASSERT_EQ(ErrorOf(scenario::MakeStream{"S"}), "");
  scenario::Publish publish{"S", {"first", "duplicate"}};
  publish.headers = {{"Nats-Msg-Id", "1"}, {"colour", "deep: blue"}};
  const auto published = Perform<verdict::Published>(publish);
  EXPECT_EQ(published.sequences, (std::vector<uint64_t>{1, 1}));
  EXPECT_EQ(published.duplicates, 1U);
  ASSERT_EQ(ErrorOf(scenario::MakeConsumer{"S", "C"}), "");
  for (const auto& read : {Perform<verdict::Read>(scenario::Read{"S"}),
                           Perform<verdict::Read>(JetstreamStep(scenario::Fetch{"S", "C"}))}) {
    ASSERT_EQ(read.deliveries.size(), 1U);
    EXPECT_EQ(read.deliveries[0].headers, publish.headers);
  }
}

TEST_F(JetstreamClientsTest, ALongStreamWithHolesIsReadInOrder) {
  Start();
  Strings payloads = scenario::PayloadsOf({"bulk", 300});
  Fill({"S"}, payloads);
  ASSERT_EQ(ErrorOf(scenario::RemoveMessages{"S", {100, 101, 300}}), "");
  ASSERT_EQ(ErrorOf(scenario::Purge{"S", "", 0, 3}), "");
  payloads.pop_back();
  payloads.erase(payloads.begin() + 99, payloads.begin() + 101);
  payloads.erase(payloads.begin(), payloads.begin() + 2);
  EXPECT_EQ(Payloads(scenario::Read{"S"}), payloads);
  payloads.resize(70);
  EXPECT_EQ(Payloads(scenario::Read{"S", scenario::From::kFirst, 0, 70}), payloads);
}

TEST_F(JetstreamClientsTest, ALookUpGivesTheMessageAsItWasPublishedAndAListingItsGaps) {
  using Find = scenario::LookUp::Find;
  Start();
  scenario::MakeStream stream{"S"};
  stream.allow_direct = true;
  Fill(stream, {"a", "b"});
  scenario::Publish publish{"S", {"c"}};
  publish.headers = {{"colour", "red, blue"}};
  ASSERT_EQ(Perform<verdict::Published>(publish).error, "");
  ASSERT_EQ(ErrorOf(scenario::RemoveMessages{"S", {2}}), "");
  for (scenario::LookUp step :
       {scenario::LookUp{"S", Find::kNext, {}, 2}, scenario::LookUp{"S", Find::kLast, {"S"}}}) {
    for (const bool is_direct : {false, true}) {
      step.direct = is_direct;
      const auto found = Perform<verdict::Read>(JetstreamStep(step)).deliveries;
      ASSERT_EQ(found.size(), 1U);
      EXPECT_EQ(found[0].sequence, 3U);
      EXPECT_EQ(found[0].subject, "S");
      EXPECT_EQ(found[0].headers, publish.headers);
    }
    step.filters = {"other"};
    EXPECT_EQ(Payloads(JetstreamStep(step)), Strings{});
  }
  const auto listed = Perform<verdict::Read>(JetstreamStep(scenario::ListStream{"S"})).deliveries;
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_EQ(listed[0].payload, "2");
  EXPECT_EQ(listed[1].sequence, 2U);
}

TEST_F(JetstreamClientsTest, MirrorsAndSourcesAreAwaitedAndAnUpdateAppliesItsLimit) {
  Start();
  Fill({"S"}, {"a", "b"});
  scenario::MakeStream mirror{"MIRROR"};
  mirror.mirror = {"S"};
  scenario::MakeStream sourcing{"SOURCING"};
  sourcing.sources = {{"S"}};
  for (const scenario::MakeStream& copy : {mirror, sourcing}) {
    ASSERT_EQ(ErrorOf(copy), "");
    EXPECT_EQ(ErrorOf(scenario::AwaitStream{copy.stream}), "");
    EXPECT_EQ(Payloads(scenario::Read{copy.stream}), (Strings{"a", "b"}));
  }
  scenario::UpdateStream update{{"S"}};
  update.max_messages = 1;
  ASSERT_EQ(ErrorOf(update), "");
  EXPECT_EQ(ErrorOf(scenario::AwaitStream{"S", 1, 2}), "");
  EXPECT_EQ(Payloads(scenario::Read{"S"}), Strings{"b"});
}

TEST_F(JetstreamClientsTest, AFetchEndsWhenTheConsumerHoldsMessagesBack) {
  using Reply = scenario::AckFetched::Reply;
  Start();
  Fill({"S"}, {"a", "b"});
  scenario::MakeConsumer consumer{"S", "C"};
  consumer.max_ack_pending = 1;
  ASSERT_EQ(ErrorOf(consumer), "");
  EXPECT_EQ(Fetched(), Strings{"a"});
  EXPECT_EQ(Fetched(), Strings{});
  EXPECT_EQ(ErrorOf(scenario::AckFetched{"S", "C", {1}, Reply::kNak}), "");
  EXPECT_EQ(Fetched(), Strings{"a"});
  EXPECT_EQ(ErrorOf(scenario::AckFetched{"S", "C", {1}, Reply::kTerm}), "");
  EXPECT_EQ(Fetched(), Strings{"b"});
  EXPECT_EQ(ErrorOf(scenario::RemoveConsumer{"S", "C"}), "");
  EXPECT_EQ(Fetched(), Strings{"consumer not found (10014)"});
}

TEST_F(JetstreamClientsTest, ABackupRestoresARemovedStream) {
  Start();
  Fill({"S"}, {"a", "b"});
  ASSERT_EQ(ErrorOf(scenario::BackUpStream{"S", "copy"}), "");
  EXPECT_NE(ErrorOf(scenario::RestoreStream{"S", "copy"}), "");
  ASSERT_EQ(ErrorOf(scenario::RemoveStream{"S"}), "");
  EXPECT_EQ(ErrorOf(scenario::RestoreStream{"S", "other"}), "there is no such backup");
  EXPECT_EQ(ErrorOf(scenario::RestoreStream{"S", "copy"}), "");
  EXPECT_EQ(Payloads(scenario::Read{"S"}), (Strings{"a", "b"}));
}

TEST_F(JetstreamClientsTest, AnObjectIsReplacedAndRemoved) {
  Start();
  scenario::MakeStream store{"OBJ_files"};
  store.object_store = true;
  ASSERT_EQ(ErrorOf(store), "");
  const JetstreamStep get = scenario::GetObject{"OBJ_files", "a name.txt"};
  EXPECT_EQ(Payloads(get), Strings{scenario::kNoSuchObject});
  for (const char* data : {"the first version", "", "the second"}) {
    EXPECT_EQ(ErrorOf(scenario::PutObject{"OBJ_files", "a name.txt", data, 4}), "");
    EXPECT_EQ(Payloads(get), Strings{data});
  }
  EXPECT_EQ(ErrorOf(scenario::RemoveObject{"OBJ_files", "a name.txt"}), "");
  EXPECT_EQ(Payloads(get), Strings{scenario::kNoSuchObject});
  EXPECT_EQ(Payloads(scenario::Read{"OBJ_files"}).size(), 1U);
}

TEST_F(JetstreamClientsTest, EachAccountHasItsOwnStreams) {
  scenario::Settings settings;
  settings.accounts = {"A", "B"};
  Start(settings);
  for (const std::string& account : settings.accounts) {
    ASSERT_EQ(ErrorOf(scenario::UseAccount{account}), "");
    Fill({"S"}, {account});
    EXPECT_EQ(Payloads(scenario::Read{"S"}), Strings{account});
  }
}

TEST_F(JetstreamClientsTest, MqttDeliversRetainedAndQueuedMessages) {
  scenario::Settings settings;
  settings.mqtt = true;
  Start(settings);
  EXPECT_EQ(Payloads(JetstreamStep(scenario::MqttReceive{"session", "a/#"})), Strings{});
  // The second payload needs three bytes for the length of its packet.
  const Strings payloads = {"first", std::string(20'000, 'x')};
  const JetstreamStep publish = scenario::MqttPublish{"a/b", payloads, 1, true};
  EXPECT_EQ(Perform<verdict::Published>(publish).acked, 2U);
  EXPECT_EQ(Payloads(JetstreamStep(scenario::MqttReceive{"session", "", 1, 2})), payloads);
  EXPECT_EQ(Payloads(JetstreamStep(scenario::MqttReceive{"", "a/b", 0, 1})), Strings{payloads[1]});
  EXPECT_EQ(Payloads(JetstreamStep(scenario::MqttReceive{"", "a/#/b"})),
            Strings{"the server refused the MQTT subscription"});
}

TEST_F(JetstreamClientsTest, AFeatureIsUnimplementedOnlyIfTheServerIsTooOldForIt) {
  Start();
  scenario::MakeStream stream{"S"};
  stream.allow_atomic = true;
  if (JetstreamFeature{"atomic batches", 12}.IsMissingFrom(ServerRelease())) {
    EXPECT_EQ(Perform<verdict::Unimplemented>(JetstreamStep(stream)).why,
              "the server is too old for atomic batches (2.12 is needed)");
  } else {
    EXPECT_EQ(ErrorOf(stream), "");
  }
}

TEST(JetstreamRequestsTest, OnlyAnOlderReleaseMayLackAFeature) {
  const JetstreamFeature feature{"counters", 12};
  for (const char* version : {"2.9.10", "2.11.17"}) EXPECT_TRUE(feature.IsMissingFrom(version));
  for (const char* version : {"2.12.0-RC.1", "2.100.0", "3.0.0", "2.x", ""})
    EXPECT_FALSE(feature.IsMissingFrom(version)) << version;
  for (const char* version : {"2.11.17", "2.12.0-RC.1", "2.12.0-dev"})
    EXPECT_TRUE(feature.MayBeMissingFrom(version)) << version;
  for (const char* version : {"2.12.0", "2.12.1-RC.1", "2.14.0-dev"})
    EXPECT_FALSE(feature.MayBeMissingFrom(version)) << version;
}

TEST(JetstreamRequestsTest, AReturnedConfigurationMayHaveMoreButNotLess) {
  const auto wanted = R"({"sources": [{"name": "A"}]})"_json;
  EXPECT_TRUE(HasAllOf(R"({"sources": [{"name": "A", "lag": 0}], "more": 1})"_json, wanted));
  EXPECT_FALSE(HasAllOf(R"({"sources": [{"name": "B"}]})"_json, wanted));
  EXPECT_FALSE(HasAllOf(R"({"sources": []})"_json, wanted));
  EXPECT_FALSE(HasAllOf(nullptr, wanted));
}

}  // namespace
}  // namespace atrest::driver
