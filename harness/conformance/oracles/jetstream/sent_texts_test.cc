#include "harness/conformance/oracles/jetstream/sent_texts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/oracles/disk/jetstream/secret_search.h"
#include "reference/env/posix_env.h"

namespace atrest::judge {
namespace {

using Kind = SentText::Kind;
using testing::ElementsAre;
using testing::IsSupersetOf;

std::vector<std::string> Sent(const scenario::Action& action, Kind kind) {
  std::vector<std::string> texts;
  for (const SentText& sent : TextsSentBy(action)) {
    if (sent.kind == kind) texts.push_back(sent.text);
  }
  return texts;
}

TEST(SentTextsTest, HeadersAreContentUnlessTheyInstructTheServer) {
  scenario::Publish publish{"orders.new", {"first", "second"}};
  publish.headers = {{"Customer", "4711"}, {"Nats-Msg-Id", "id"}, {"Nats-TTL", "1s"}};
  EXPECT_THAT(Sent(publish, Kind::kPayload), ElementsAre("first", "second"));
  EXPECT_THAT(Sent(publish, Kind::kContent), ElementsAre("Customer", "4711", "id"));
  EXPECT_THAT(Sent(publish, Kind::kName), ElementsAre("1s"));
}

TEST(SentTextsTest, CoversObjectsMqttAndUpdates) {
  using scenario::JetstreamStep;
  const JetstreamStep put = scenario::PutObject{"OBJ_files", "report", "abcdef", 4};
  EXPECT_THAT(Sent(put, Kind::kPayload), IsSupersetOf({"abcd", "ef"}));
  const JetstreamStep mqtt = scenario::MqttPublish{"home/door", {"open"}};
  EXPECT_THAT(Sent(mqtt, Kind::kPayload), ElementsAre("open"));
  EXPECT_THAT(Sent(mqtt, Kind::kName), ElementsAre("home/door", "home.door"));
  scenario::UpdateStream update;
  update.description = "about";
  update.metadata = {{"owner", "sales"}};
  EXPECT_THAT(Sent(JetstreamStep(update), Kind::kName), ElementsAre("about", "sales"));
}

// The last chunk of an object may have any size, so an object counts as one payload.
std::vector<std::string> PayloadsIn(const scenario::Action& action) {
  const auto* step = std::get_if<scenario::JetstreamStep>(&action);
  const auto* put = step == nullptr ? nullptr : std::get_if<scenario::PutObject>(step);
  if (put == nullptr) return Sent(action, Kind::kPayload);
  return put->data.empty() ? std::vector<std::string>() : std::vector{put->data};
}

TEST(SentTextsTest, TheSearchCanFindEveryPayloadOfTheScenarios) {
  ASSERT_FALSE(disktruth::IsSearchable("one"));
  ASSERT_FALSE(disktruth::IsSearchable(std::string(100, 'x')));
  env::PosixFileSystem files;
  const auto suite = suite::Suite::Open(files, ".");
  const auto scenarios = suite.value().Load({"jetstream"});
  size_t payloads = 0;
  for (const scenario::Scenario& scenario : scenarios.value()) {
    // These are about the size of a payload.
    if (scenario.id == "jetstream/disk/encrypted" ||
        scenario.id.starts_with("jetstream/restart/record_of_"))
      continue;
    for (const scenario::Step& step : scenario.steps) {
      for (const std::string& payload : PayloadsIn(step.action)) {
        ++payloads;
        if (disktruth::IsSearchable(payload)) continue;
        ADD_FAILURE() << scenario.id << " has the payload \"" << payload.substr(0, 40) << '"';
        break;
      }
    }
  }
  EXPECT_GT(payloads, 0U);
}

}  // namespace
}  // namespace atrest::judge
