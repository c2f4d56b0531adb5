#include "harness/conformance/cases/random/jetstream/history.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "harness/conformance/cases/random/coverage.h"
#include "harness/conformance/cases/random/jetstream/stream_state.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"

namespace atrest::generate {
namespace {

using scenario::As;
using scenario::Scenario;

// The options vary with the seed, so that a few histories reach everything.
HistoryOptions VariedOptions(uint64_t seed) {
  HistoryOptions options;
  options.steps = 150;
  options.messages = 150;
  options.cluster = seed % 4 == 0;
  options.known_defects = seed % 3 == 0;
  options.known_leaks = seed % 2 == 0;
  options.older_server = Release{2, seed % 2 == 0 ? 9 : 14, 5};
  return options;
}

// Printing and parsing megabytes of payloads would take most of the tests' time.
Scenario WithShortPayloads(Scenario history) {
  const auto shorten = [](std::string& payload) { payload = payload.substr(0, 70); };
  for (scenario::Step& step : history.steps) {
    if (auto* publish = std::get_if<scenario::Publish>(&step.action))
      std::ranges::for_each(publish->payloads, shorten);
    auto* action = std::get_if<scenario::JetstreamStep>(&step.action);
    if (auto* put = std::get_if<scenario::PutObject>(action)) shorten(put->data);
  }
  return history;
}

const std::vector<Scenario>& SampleHistories() {
  static const std::vector<Scenario> kHistories = [] {
    std::vector<Scenario> all(120);
    for (uint64_t seed = 0; seed < all.size(); ++seed)
      all[seed] = GenerateHistory(seed, VariedOptions(seed));
    return all;
  }();
  return kHistories;
}

Features UsedBy(const Scenario& history) {
  Features used;
  const scenario::Settings* previous = nullptr;
  for (const scenario::Step& step : history.steps) {
    used.merge(FeaturesOf(step, previous));
    if (const auto* start = As<scenario::Start>(step.action)) previous = &start->settings;
  }
  return used;
}

TEST(HistoryTest, TheLoaderAcceptsHistoriesAndTheyUseEveryStepAndMember) {
  std::ostringstream text;
  text << std::ifstream("scenarios/requirements.json").rdbuf();
  const auto known = scenario::Requirements::Parse("requirements.json", text.str());
  ASSERT_TRUE(known.ok());
  std::istringstream words(
      "headers batch commit open fast series subjects memory workqueue interest compressed "
      "replicas max_messages max_bytes bucket object_store max_age_ms max_messages_per_subject "
      "max_message_size discard new_per_subject duplicate_window_ms first_sequence allow_rollup "
      "allow_direct deny_delete deny_purge allow_ttl delete_marker_ms allow_atomic "
      "allow_fast_batches allow_counters allow_schedules async_persist sealed description metadata "
      "mirror sources filter start_sequence transform_to republish transform erase subject keep "
      "before messages last_sequence consumers filters deliver last last_per_subject ack_policy "
      "all none max_deliver max_ack_pending ephemeral resume nak term progress chunk_size qos "
      "retain release session ack remove_key previous_key server key_spelling "
      "previous_key_spelling key_source previous_key_source accounts system_account mqtt "
      "monitoring log log_file sync_interval domain elect kill wait tuning start_time options find "
      "by_time direct");
  std::set<std::string> missing = {std::istream_iterator<std::string>(words), {}};
  std::set<size_t> kinds;
  for (const Scenario& history : SampleHistories()) {
    const std::string json = scenario::PrintScenario(WithShortPayloads(history));
    const auto loaded = scenario::LoadScenario("generated", history.id, json, known.value());
    ASSERT_TRUE(loaded.ok()) << history.title << ": " << loaded.status().message();
    ASSERT_TRUE(scenario::PrintScenario(loaded.value()) == json) << history.title;
    std::erase_if(missing,
                  [&](const std::string& word) { return json.contains('"' + word + '"'); });
    for (const scenario::Step& step : history.steps) {
      if (const auto* action = std::get_if<scenario::JetstreamStep>(&step.action))
        kinds.insert(action->index());
    }
  }
  EXPECT_EQ(missing, std::set<std::string>());
  EXPECT_EQ(kinds.size(), std::variant_size_v<scenario::JetstreamStep>);
}

TEST(HistoryTest, EveryFeatureMeetsAKillAndMostMeetEveryKindOfRestart) {
  Coverage coverage;
  for (const Scenario& history : SampleHistories()) coverage.Note(history);
  const auto pairs = coverage.Pairs({"jetstream"}, AllFeatures());
  ASSERT_EQ(pairs.size(), kFirstRestartFeature * (kFeatureCount - kFirstRestartFeature));
  for (const Coverage::Pair& pair : pairs)
    EXPECT_TRUE(pair.b != "kills" || pair.seen > 0) << pair.a;
  EXPECT_LT(std::ranges::count(pairs, 0U, &Coverage::Pair::seen), 20) << CoverageText(pairs);
  EXPECT_EQ(Coverage().Pairs({"jetstream"}, {Feature::kMqtt, Feature::kKills}).at(0).seen, 0U);
}

TEST(HistoryTest, AnOldServerIsAskedOnlyForWhatItHas) {
  for (const int series : {9, 10, 11, 12}) {
    for (uint64_t seed = 0; seed < 5; ++seed) {
      const Scenario history = GenerateHistory(seed, {.swarm = false, .server = {2, series, 20}});
      for (const Feature feature : UsedBy(history))
        EXPECT_LE(IntroducedIn(feature).minor, series) << NameOf(feature);
    }
  }
}

TEST(HistoryTest, OnlyTheChosenFeaturesAreUsed) {
  const Features chosen = {Feature::kDeletes, Feature::kBuckets, Feature::kStops};
  EXPECT_EQ(UsedBy(GenerateHistory(1, {.steps = 300, .features = chosen, .swarm = false})), chosen);
}

TEST(HistoryTest, HasTheSizeThatWasAskedForAndNoPayloadTwice) {
  for (uint64_t seed = 0; seed < 5; ++seed) {
    const Scenario history = GenerateHistory(seed, {.steps = 300, .messages = 3000});
    EXPECT_GE(history.steps.size(), 300U);
    EXPECT_LE(history.steps.size(), 350U);
    std::set<std::string> payloads;
    for (const scenario::Step& step : history.steps) {
      const auto* publish = As<scenario::Publish>(step.action);
      if (publish == nullptr) continue;
      for (const std::string& payload : publish->payloads)
        EXPECT_TRUE(payload.empty() || (payload.size() >= 16 && payloads.insert(payload).second));
    }
    EXPECT_GT(payloads.size(), 1500U) << seed;
    EXPECT_LT(payloads.size(), 4000U) << seed;
  }
}

// Whether a key changes while a consumer exists.
bool RotatesWithConsumer(const Scenario& history) {
  std::set<std::string> consumers;
  for (const scenario::Step& step : history.steps) {
    if (const auto* made = As<scenario::MakeConsumer>(step.action))
      consumers.insert(made->stream + " " + made->consumer);
    if (const auto* removed = As<scenario::RemoveConsumer>(step.action))
      consumers.erase(removed->stream + " " + removed->consumer);
    const auto* start = As<scenario::Start>(step.action);
    if (start != nullptr && start->settings.previous_key && !consumers.empty()) return true;
  }
  return false;
}

TEST(HistoryTest, AKnownDefectIsTriggeredOnlyOnRequest) {
  HistoryOptions options{.steps = 200, .swarm = false};
  options.features = {Feature::kConsumers, Feature::kKeyChanges};
  const Scenario careful = GenerateHistory(1, options);
  EXPECT_TRUE(UsedBy(careful).contains(Feature::kKeyChanges));
  EXPECT_FALSE(RotatesWithConsumer(careful));
  options.known_defects = true;
  EXPECT_TRUE(RotatesWithConsumer(GenerateHistory(1, options)));
}

TEST(HistoryTest, WhatLeavesPlaintextOnDiskIsDoneOnlyOnRequest) {
  const Features leaking = {Feature::kErasure, Feature::kBackups};
  HistoryOptions options{.steps = 200, .features = leaking, .swarm = false, .server = {2, 14, 5}};
  EXPECT_EQ(UsedBy(GenerateHistory(1, options)), Features{Feature::kStops});
  options.known_leaks = true;
  EXPECT_TRUE(std::ranges::includes(UsedBy(GenerateHistory(1, options)), leaking));
}

TEST(HistoryTest, OldStreamsAgeBeforeEachRestartAndAreOftenLeftUnread) {
  const Features chosen = {Feature::kOldStores, Feature::kHeaders, Feature::kStops};
  const Scenario history = GenerateHistory(1, {.steps = 400, .features = chosen, .swarm = false});
  std::set<std::string> old;
  size_t unread = 0;
  for (size_t at = 1; at + 2 < history.steps.size(); ++at) {
    const scenario::Action& action = history.steps[at].action;
    const auto* made = As<scenario::MakeStream>(action);
    if (made != nullptr && made->duplicate_window_ms == kOldStoreWindowMs)
      old.insert(made->subjects.at(0).substr(0, made->subjects.at(0).find('.')));
    // Whether a repetition is a duplicate would depend on the speed of the machine.
    const auto* publish = As<scenario::Publish>(action);
    if (publish != nullptr && publish->headers.contains("Nats-Msg-Id") &&
        old.contains(publish->channel.substr(0, publish->channel.find('.')))) {
      EXPECT_EQ(publish->payloads.size(), 1U);
    }
    if (old.empty() || !scenario::Is<scenario::Stop>(action)) continue;
    const auto* wait = As<scenario::Wait>(history.steps[at - 1].action);
    EXPECT_TRUE(wait != nullptr && wait->ms > kOldStoreWindowMs) << at;
    unread += scenario::Is<scenario::Read>(history.steps[at + 2].action) ? 0 : 1;
  }
  EXPECT_GT(unread, 1U);
}

TEST(HistoryTest, ASeedIsTheSameHistoryEverywhere) {
  uint64_t hash = 14695981039346656037U;
  for (uint64_t seed = 0; seed < 12; ++seed) {
    for (const char c : scenario::PrintScenario(WithShortPayloads(SampleHistories()[seed])))
      hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211U;
  }
  EXPECT_EQ(hash, 14555781628187385109U);
}

TEST(HistoryTest, ReleasesAreParsed) {
  EXPECT_EQ(ReleaseIn("nats-server: v2.14.5"), (Release{2, 14, 5}));
  EXPECT_EQ(ReleaseIn("nats-server: v2.11.0-RC.1"), (Release{2, 11, 0}));
  EXPECT_EQ(ReleaseIn("unknown"), kOldestRelease);
}

TEST(StreamStateTest, FollowsLimitsRollupsAndPurges) {
  scenario::MakeStream made{"S"};
  made.max_bytes = 400;
  history::StreamState stream("$G", made);
  const scenario::Publish first{stream.Subject(1), {}};
  scenario::Publish second{stream.Subject(2), {}};
  const std::string payload(62, 'x');  // With its subject and its record, this takes 100 bytes.
  for (int i = 0; i < 5; ++i) stream.Store(i % 2 == 0 ? first : second, payload);
  EXPECT_EQ(stream.bytes, 400U);
  EXPECT_EQ(stream.messages.begin()->first, 2U);
  EXPECT_FALSE(stream.has_regained_room);
  second.headers["Nats-Rollup"] = "sub";
  stream.Store(second, "");
  EXPECT_TRUE(stream.has_regained_room);
  EXPECT_EQ(stream.messages.size(), 3U);
  stream.Purge({"S", first.channel, 1});
  EXPECT_EQ(stream.messages.begin()->first, 5U);
}

}  // namespace
}  // namespace atrest::generate
