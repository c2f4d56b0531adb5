// Failures that are planted in generated histories shrink to the few steps that cause them.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/decide/shrink/jetstream/history_drops.h"
#include "harness/conformance/decide/shrink/jetstream/streams.h"
#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "harness/scenario/sketch.h"

namespace atrest::shrink {
namespace {

using scenario::As;
using scenario::Is;
using scenario::Scenario;

// The planted defect: a compressed stream that has held more than one block, and from which an
// existing message was deleted, cannot be read after a kill.
std::optional<size_t> StepOfPlantedFailure(const Scenario& history) {
  const auto streams = StreamsOfSteps(history);
  struct Progress {
    bool is_compressed = false;
    uint64_t last = 0;
    uint64_t bytes = 0;
    bool has_delete = false;
    bool is_broken = false;
  };
  std::map<std::string, Progress> progress;
  for (size_t at = 0; at < streams.size(); ++at) {
    const scenario::Action& action = history.steps[at].action;
    Progress& stream = progress[streams[at]];
    if (const auto* made = As<scenario::MakeStream>(action)) {
      stream.is_compressed = made->compressed;
    } else if (const auto* publish = As<scenario::Publish>(action)) {
      stream.last += publish->payloads.size();
      for (const std::string& payload : publish->payloads) stream.bytes += payload.size();
    } else if (const auto* removed = As<scenario::RemoveMessages>(action)) {
      stream.has_delete = stream.has_delete || (stream.is_compressed && stream.bytes > 32'000 &&
                                                removed->sequences.front() <= stream.last);
    } else if (Is<scenario::Kill>(action)) {
      for (auto& [name, each] : progress) each.is_broken = each.has_delete;
    } else if (Is<scenario::Read>(action) && stream.is_broken) {
      return at;
    }
  }
  return std::nullopt;
}

TEST(HistoryShrinkTest, AFailureInThreeHundredStepsShrinksToItsCauseInFewExecutions) {
  std::ostringstream text;
  text << std::ifstream("scenarios/requirements.json").rdbuf();
  const auto known = scenario::Requirements::Parse("requirements.json", text.str());
  ASSERT_TRUE(known.ok());
  const shrink::Run run = [&](const Scenario& candidate) {
    const std::string json = scenario::PrintScenario(candidate);
    const auto loaded = scenario::LoadScenario("candidate", candidate.id, json, known.value());
    EXPECT_TRUE(loaded.ok()) << loaded.status().message();
    return StepOfPlantedFailure(candidate);
  };
  const Fingerprint failure{verdict::Suite::kConformance, "fail", verdict::Oracle::kModel, "J-kept",
                            ""};
  size_t shrunk = 0;
  for (uint64_t seed = 0; seed < 100 && shrunk < 3; ++seed) {
    generate::HistoryOptions options{.steps = 300, .messages = 600, .swarm = false};
    options.features.erase(generate::Feature::kLargePayloads);
    const Scenario history = generate::GenerateHistory(seed, options);
    if (StepOfPlantedFailure(history).value_or(0) < 200) continue;
    ++shrunk;
    const Minimum minimum = Minimise(history, failure, run, {.executions_max = 300}, nullptr);
    const std::string json = scenario::PrintScenario(minimum.scenario);
    EXPECT_TRUE(minimum.complete) << seed;
    EXPECT_LE(minimum.scenario.steps.size(), 8U) << json;
    EXPECT_LE(json.size(), 1000U) << json;
  }
  EXPECT_EQ(shrunk, 3U);
}

TEST(HistoryShrinkTest, LaterStepsNameTheSameMessagesAfterOthersAreDropped) {
  scenario::MakeStream made{"S", {"s.>"}};
  made.first_sequence = 11;
  Scenario history;
  history.steps = scenario::StepsOf(
      {scenario::Start{}, made, scenario::Publish{"s.1", {"a", "b"}},
       scenario::Publish{"s.2", {"c", "d", "e"}}, scenario::RemoveMessages{"S", {12, 13, 15}},
       scenario::Purge{"S", "", 0, 15}, scenario::RemoveMessages{"OTHER", {15}}});
  DropPayloads(history, 3, 0, 2);
  EXPECT_EQ(As<scenario::Publish>(history.steps[3].action)->payloads,
            std::vector<std::string>{"e"});
  EXPECT_EQ(As<scenario::RemoveMessages>(history.steps[4].action)->sequences,
            (std::vector<uint64_t>{12, 13}));
  EXPECT_EQ(As<scenario::Purge>(history.steps[5].action)->before, 13U);
  EXPECT_EQ(As<scenario::RemoveMessages>(history.steps[6].action)->sequences.front(), 15U);
}

TEST(HistoryShrinkTest, StepsGoWithTheSettingsAndBackupsThatTheyNeed) {
  scenario::Settings settings;
  settings.accounts = {"A", "B"};
  Scenario history;
  history.steps = scenario::StepsOf(
      {scenario::Start{settings}, scenario::UseAccount{"B"}, scenario::UseAccount{"A"},
       scenario::MqttPublish{"topic", {"a"}}, scenario::Monitor{}, scenario::UseAccount{"C"},
       scenario::RestoreStream{"S", "missing"}, scenario::Read{"S"}, scenario::UseAccount{"A"}});
  DropUnsupportedSteps(history);
  ASSERT_EQ(history.steps.size(), 3U);
  EXPECT_EQ(As<scenario::UseAccount>(history.steps[1].action)->account, "A");
}

}  // namespace
}  // namespace atrest::shrink
