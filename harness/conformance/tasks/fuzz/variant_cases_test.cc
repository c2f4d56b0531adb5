// The variants of histories: how they are derived, shared, drawn and reduced.
#include "harness/conformance/tasks/fuzz/variant_cases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "harness/conformance/cases/suite/server_runs.h"
#include "harness/conformance/cases/suite/shared_cluster.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

class HistoryVariantsTest : public testing::Test {
 protected:
  std::vector<scenario::Scenario> Derived(const std::string& id) const {
    const auto history = suite::AsHistory(suite_.Load({suite::OriginalOf(id)}).value().at(0));
    if (!history) return {};
    return suite::VariantsMarked(*history, suite::MarksOf(id), {{"file", "kill", "nodes"}});
  }

  // Its steps are: start make_stream publish remove_messages purge check_state.
  scenario::Scenario Purging(const std::string& marks) const {
    return Derived("jetstream/state/purge_up_to_deleted" + marks).at(0);
  }

  static std::string Outline(const scenario::Scenario& variant) {
    std::string text;
    for (const scenario::Step& step : variant.steps) {
      text.append(" ").append(scenario::KindOf(step.action).name);
      if (!step.node.empty()) text.append(":").append(step.node);
    }
    return text.substr(1);
  }

  void ExpectLoads(const scenario::Scenario& variant) const {
    const auto loaded = scenario::LoadScenario(
        variant.title, variant.id, scenario::PrintScenario(variant), suite_.requirements());
    EXPECT_TRUE(loaded.ok()) << loaded.status().message();
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
};

TEST_F(HistoryVariantsTest, ARestartOrAKillComesWhereTheMarksSay) {
  EXPECT_EQ(
      Outline(Purging("+cold.3+kill.2")),
      "start make_stream publish remove_messages stop start purge check_state kill start read");
  EXPECT_EQ(Outline(Purging("+unread")),
            "start make_stream publish remove_messages purge stop start read");
  EXPECT_THAT(Outline(Purging("+read")), testing::EndsWith("check_state read stop start read"));
}

TEST_F(HistoryVariantsTest, AMisspeltOrImpossibleMarkGivesNoVariant) {
  for (const std::string marks : {"+kill", "+colder", "+cold.0", "+cold.5", "+cold.1x", "+cold.",
                                  "+cold+cold", "+read.1", "+cluster.logs", "+cluster.4", "+"})
    EXPECT_TRUE(Derived("jetstream/state/purge_up_to_deleted" + marks).empty()) << marks;
}

TEST_F(HistoryVariantsTest, ANodeMissesTheMiddleRemovalAndEveryNodeIsRead) {
  EXPECT_EQ(Outline(Purging("+cluster.empty")),
            "start make_stream publish remove_messages elect:a stop:c purge check_state tamper:c "
            "start:c elect:c read stop start elect:a read elect:b read elect:c read");
  EXPECT_THAT(Outline(Purging("+cold.3+kill+cluster.rolling")),
              testing::HasSubstr("kill:a start:a kill:b start:b kill:c start:c purge"));
}

TEST_F(HistoryVariantsTest, AnEmptyDiskIsHarmlessOnlyBesideAMajorityOfReplicas) {
  const scenario::Scenario variant = Purging("+cluster.empty");
  EXPECT_TRUE(scenario::HasOnlyAbsences(variant));
  const std::map<size_t, scenario::Step> changes = {{1, {"", scenario::MakeStream{"ORDERS"}}},
                                                    {7, {"", scenario::Stop{}, "b"}},
                                                    {9, {"", scenario::Start{}, "c"}}};
  for (const auto& [index, step] : changes) {
    scenario::Scenario changed = variant;
    changed.steps.at(index) = step;
    EXPECT_FALSE(scenario::HasOnlyAbsences(changed)) << Outline(changed);
  }
}

TEST_F(HistoryVariantsTest, OnlyThoseThatTreatTheirNodesAlikeShareThem) {
  const std::vector<scenario::Scenario> all = {
      Purging("+cluster"),     Purging("@AES+cluster"),
      Purging("+cluster.log"), Purging("+cold"),
      Purging("+cold"),        Derived("jetstream/compaction/whole_blocks+cluster").at(0)};
  const std::vector<std::vector<size_t>> groups = {{0, 5}, {1}, {2}, {3}, {4}};
  EXPECT_EQ(suite::SharingGroups(all, {0, 1, 2, 3, 4, 5}), groups);

  const suite::SharedCluster shared({&all.front(), &all.back()});
  ExpectLoads(shared.scenario());
  scenario::Scenario of_second;
  for (size_t i = 0; i < shared.scenario().steps.size(); ++i) {
    const scenario::Step& step = shared.scenario().steps[i];
    if (shared.OwnerOf({.step = i}) != 0U && !scenario::Is<scenario::UseAccount>(step.action))
      of_second.steps.push_back(step);
  }
  EXPECT_EQ(Outline(of_second), Outline(all.back()));
}

TEST_F(HistoryVariantsTest, EachVariantOfTheCiJobExists) {
  const std::set<std::string> ids = suite_.LoadCiVariants("").value();
  ASSERT_FALSE(ids.empty());
  for (const std::string& id : ids) {
    // A line about the ways to run a server stands for several, which ways_to_run_test.cc checks.
    if (suite::NamesWayToRun(id)) continue;
    EXPECT_EQ(Derived(id).size(), 1U) << id;
  }
}

TEST_F(HistoryVariantsTest, TheCiJobLeavesAVariantOutOnlyForTheReleasesBeforeItsRange) {
  const std::string id = "jetstream/compaction/whole_blocks+cluster";
  EXPECT_FALSE(suite_.LoadCiVariants("nats-server: v2.9.10").value().contains(id));
  EXPECT_TRUE(suite_.LoadCiVariants("nats-server: v2.14.5").value().contains(id));
}

TEST_F(HistoryVariantsTest, AClusterKeepsThePreviousKeyWithoutWhichItIsKnownNotToStart) {
  const auto gives_it_up = [&](const std::string& defect) {
    generate::GenerateOptions options{20, {"file", "kill", "nodes", "jetstream"}, {.steps = 60}};
    options.history.swarm = false;
    options.history.features = {generate::Feature::kStops, generate::Feature::kKeyChanges};
    options.defects = {defect};
    const size_t index =
        PropertiesFor({"property/variants/jetstream/clusters"}, options.capabilities).at(0);
    for (uint64_t seed = 0; seed < 20; ++seed) {
      bool was_rotated = false;
      const auto variant = DrawVariant(generate::Properties()[index], seed, options, suite_, {});
      for (const scenario::Step& step : variant.steps) {
        const auto* start = scenario::As<scenario::Start>(step.action);
        if (start == nullptr) continue;
        if (was_rotated && !start->settings.previous_key) return true;
        was_rotated = start->settings.previous_key.has_value();
      }
    }
    return false;
  };
  EXPECT_FALSE(gives_it_up("js-18"));
  EXPECT_TRUE(gives_it_up(""));
}

TEST_F(HistoryVariantsTest, AGeneratedHistoryAvoidsWhatIsKnownToStopItsReplicas) {
  const auto has_wrong_id = [&](generate::Release release) {
    generate::GenerateOptions options{20, {"file", "kill", "nodes", "jetstream"}, {.steps = 60}};
    options.history.swarm = false;
    options.history.features = {generate::Feature::kHeaders, generate::Feature::kRefusals};
    options.history.server = release;
    const size_t index =
        PropertiesFor({"property/variants/jetstream/clusters"}, options.capabilities).at(0);
    for (uint64_t seed = 0; seed < 40; ++seed) {
      const auto variant = DrawVariant(generate::Properties()[index], seed, options, suite_, {});
      if (variant.title.starts_with("jetstream/")) continue;  // It is a shipped history.
      if (scenario::PrintScenario(variant).contains("the id of no message")) return true;
    }
    return false;
  };
  EXPECT_FALSE(has_wrong_id({2, 14, 5}));
  EXPECT_TRUE(has_wrong_id({2, 12, 15}));
}

TEST_F(HistoryVariantsTest, ACampaignDrawsValidVariantsOfEveryKind) {
  std::string titles;
  for (const char* kind : {"jetstream", "client"}) {
    const generate::GenerateOptions options{20, {"file", "kill", "nodes", kind}, {.steps = 20}};
    const auto chosen = PropertiesFor({"property/variants"}, options.capabilities);
    ASSERT_FALSE(chosen.empty());
    for (uint64_t seed = 0; seed < 40; ++seed) {
      const generate::Property& property = generate::Properties()[chosen[seed % chosen.size()]];
      const scenario::Scenario variant = DrawVariant(property, seed, options, suite_, {});
      ExpectLoads(variant);
      EXPECT_NE(suite::MarksOf(variant.title), "");
      titles += ' ' + variant.title;
    }
  }
  for (const char* part :
       {" property/", " crypto/", " jetstream/old/", "@", "+cold.", "+read", "+unread", "+kill.",
        "+cluster ", ".log", ".empty", ".rolling", ".whole"})
    EXPECT_THAT(titles, testing::HasSubstr(part));
}

TEST_F(HistoryVariantsTest, AFailureShrinksToTheSimplestVariantThatHasIt) {
  const auto shrunk_while_it_has = [&](const char* steps) {
    const auto run = [&](const scenario::Scenario& each) -> std::optional<size_t> {
      if (Outline(each).find(steps) == std::string::npos) return std::nullopt;
      return each.steps.size() - 1;
    };
    return shrink::Minimise(Purging("+cluster"), {}, run, {.executions_max = 5}, nullptr).scenario;
  };
  EXPECT_FALSE(shrunk_while_it_has("purge").cluster);
  EXPECT_THAT(Outline(shrunk_while_it_has("stop:c purge")),
              testing::Not(testing::HasSubstr("stop:a")));
}

}  // namespace
}  // namespace atrest::campaign
