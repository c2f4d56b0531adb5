#include "harness/conformance/cases/exhaustive/pairs.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/conformance/cases/exhaustive/store_plan.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/print.h"

namespace atrest::enumeration {
namespace {

using Names = std::set<std::string>;

driver::TargetInfo JetstreamOf(const std::string& release) {
  return {"nats-server", "nats-server: v" + release, {"file", "kill", "nodes", "jetstream"}};
}

driver::TargetInfo StreamingServer() {
  return {"stan",
          "0.25.6",
          {"file", "kill", "client", "nodes", "program", "modes", "partitioning",
           "format:stan-file-1"}};
}

Vocabulary VocabularyFor(const driver::TargetInfo& target, const ExhaustiveTest& test) {
  return target.name == "stan" ? ChannelVocabulary(target, test.head.cluster.has_value())
                               : StreamVocabulary(target, test.head.cluster ? 3 : 1);
}

// Such as "purge", "purge.keep" and "make_stream.retention=interest".
void AddNamesIn(const OwnedSteps& planned, Names& names) {
  scenario::Scenario printed;
  printed.steps = planned.steps;
  for (scenario::Step& step : printed.steps) {
    if (auto* publish = std::get_if<scenario::Publish>(&step.action)) publish->payloads = {"short"};
  }
  const auto json = nlohmann::json::parse(scenario::PrintScenario(printed));
  for (const nlohmann::json& step : json["steps"]) {
    const std::string kind = step.begin().key();
    names.insert(kind);
    for (const auto& [member, value] : step.front().items()) {
      std::string name = (kind == "update_stream" ? "make_stream" : kind) + '.' + member;
      names.insert(name);
      if (value.is_string()) names.insert(name.append("=").append(value));
    }
  }
}

// What the steps use before the change, during it and after it.
std::array<Names, 3> NamesByPhase(const Vocabulary& words, const ExhaustiveTest& test) {
  std::array<Names, 3> names;
  for (const ShortHistory& history : PlanPairs(words, test, Breadth::kEachValue).histories) {
    const StorePlan plan = PlanStore({&history, 1}, words, {}, /*ends_with_kill=*/false);
    AddNamesIn(plan.histories, names[0]);
    for (size_t visit = 0; visit < 2; ++visit)
      AddNamesIn(plan.visits.steps[visit], names[visit + 1]);
  }
  return names;
}

// The first value of each list is the default, which a scenario leaves out.
Names MembersOfSchema(const std::string& step, const std::string& pointer) {
  const auto schema = nlohmann::json::parse(std::ifstream("scenarios/schema.json"));
  Names names;
  for (const auto& [member, about] : schema.at(nlohmann::json::json_pointer(pointer)).items()) {
    const std::string name = step + '.' + member;
    names.insert(name);
    const auto values = about.value("enum", std::vector<std::string>());
    for (size_t at = 1; at < values.size(); ++at) names.insert(name + '=' + values[at]);
  }
  return names;
}

ExhaustiveTest TestCalled(const driver::TargetInfo& target, const std::string& id) {
  const std::vector<ExhaustiveTest> tests = ExhaustiveTestsFor(target);
  return *std::ranges::find(tests, id, [](const ExhaustiveTest& it) { return it.head.id; });
}

TEST(PairsTest, EachMemberAndStepOfJetstreamMeetsTheChangeOrHasAReason) {
  const driver::TargetInfo target = JetstreamOf("2.15.1");
  Names members = MembersOfSchema("make_stream", "/$defs/stream/properties");
  members.merge(MembersOfSchema("make_consumer",
                                "/$defs/step_make_consumer/properties/make_consumer/properties"));
  ASSERT_TRUE(members.contains("make_stream.retention=interest"));
  const std::map<std::string, Names> only_elsewhere = {
      {"short/rotation/after_stop", {"make_stream.replicas", "step_down"}},
      {"short/cluster/first_key",
       {"make_stream.memory", "make_consumer.memory", "make_consumer.ephemeral"}}};
  for (const auto& [id, elsewhere] : only_elsewhere) {
    const ExhaustiveTest test = TestCalled(target, id);
    const Vocabulary words = VocabularyFor(target, test);
    const auto used = NamesByPhase(words, test);
    for (const std::string& member : members)
      EXPECT_NE(used[0].contains(member), elsewhere.contains(member)) << id << ": " << member;
    for (const scenario::StepKind* kind : scenario::StepKinds()) {
      const bool is_excused = words.unpaired.contains(kind->name) || elsewhere.contains(kind->name);
      // Only a read follows an object that was stored before the change.
      const size_t first_phase = std::string(kind->name) == "get_object" ? 1 : 0;
      for (size_t phase = first_phase; phase < used.size(); ++phase) {
        if (kind->need != std::string("jetstream")) continue;
        EXPECT_NE(used[phase].contains(kind->name), is_excused) << id << ": " << kind->name;
      }
    }
  }
}

TEST(PairsTest, EachMemberAndStepOfAClientMeetsTheChangeOrHasAReason) {
  const ExhaustiveTest test = TestCalled(StreamingServer(), "short/cluster/aes_to_chacha");
  const Vocabulary words = VocabularyFor(StreamingServer(), test);
  const auto used = NamesByPhase(words, test);
  for (const std::string& member :
       MembersOfSchema("subscribe", "/$defs/step_subscribe/properties/subscribe/properties"))
    EXPECT_TRUE(used[0].contains(member)) << member;
  for (const scenario::StepKind* kind : scenario::StepKinds()) {
    if (kind->need != std::string("client")) continue;
    for (const Names& names : used)
      EXPECT_NE(names.contains(kind->name), words.unpaired.contains(kind->name)) << kind->name;
  }
}

TEST(PairsTest, AClusterMeetsEachChangeThatOneServerMeets) {
  driver::TargetInfo streaming = StreamingServer();
  streaming.version = "nats-streaming-server version 0.25.6, nats-server: v2.9.24";
  for (const driver::TargetInfo& target : {JetstreamOf("2.15.1"), streaming}) {
    Names ids;
    for (const ExhaustiveTest& test : ExhaustiveTestsFor(target)) ids.insert(test.head.id);
    for (const std::string change :
         {"encrypted", "first_key", "aes_to_chacha", "rotation", "wrong_key", "no_key"}) {
      EXPECT_EQ(ids.contains("short/cluster/" + change),
                ids.contains("short/" + change + "/after_stop"))
          << target.version << ": " << change;
    }
  }
}

TEST(PairsTest, TheTestsTogetherPlanOrNameEachPairOnce) {
  for (const driver::TargetInfo& target : {JetstreamOf("2.10.29"), StreamingServer()}) {
    const std::vector<ExhaustiveTest> tests = ExhaustiveTestsFor(target);
    const Vocabulary words = VocabularyFor(target, tests.front());
    std::map<std::string, size_t> times;
    std::set<size_t> shares;
    for (const ExhaustiveTest& test : tests) {
      if (test.head.cluster || !shares.insert(test.share.begin).second) continue;
      const PairPlan plan = PlanPairs(words, test, Breadth::kEachPair);
      for (const auto& omission : plan.omitted) ++times[omission.name];
      for (const ShortHistory& history : plan.histories) {
        for (const ValuePair& pair : history.owed) {
          ++times[NameOf(pair, words)];
          EXPECT_TRUE(std::ranges::contains(history.values, pair.first, &ValueInUse::value));
          EXPECT_TRUE(std::ranges::contains(history.values, pair.second, &ValueInUse::value));
        }
      }
    }
    for (size_t second = 0; second < words.values.size(); ++second) {
      for (size_t first = 0; first < second; ++first) {
        const std::string name = NameOf({first, second}, words);
        const bool is_pair = words.values[first].factor != words.values[second].factor;
        ASSERT_EQ(times[name], is_pair ? 1U : 0U) << name;
      }
    }
  }
}

TEST(PairsTest, AnOlderBaselineHasTheSameHistoryUnderEachName) {
  const auto histories_of = [](const std::string& release) {
    const ExhaustiveTest test = TestCalled(JetstreamOf(release), "short/first_key/after_stop");
    const Vocabulary words = VocabularyFor(JetstreamOf(release), test);
    std::map<std::string, Names> all;
    for (const ShortHistory& history : PlanPairs(words, test, Breadth::kEachPair).histories) {
      for (const ValueInUse& use : history.values)
        all[history.name].insert(words.values[use.value].name);
    }
    return all;
  };
  const auto newer = histories_of("2.14.5");
  const auto older = histories_of("2.10.29");
  EXPECT_LT(older.size(), newer.size());
  for (const auto& [name, values] : older)
    EXPECT_TRUE(std::ranges::includes(newer.at(name), values)) << name;
}

}  // namespace
}  // namespace atrest::enumeration
