// The properties with faults of cluster nodes: their selection, generation and reduction.
#include <gtest/gtest.h>

#include "harness/conformance/decide/shrink/repair.h"
#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

std::vector<std::set<std::string>> TargetsWithNodeFaults() {
  return {{"file", "kill", "interrupt", "nodes", "node_faults", "jetstream", "older_server"},
          {"file", "kill", "interrupt", "nodes", "node_faults", "client", "format:stan-file-1"}};
}

TEST(NodeFaultsTest, OtherCampaignsKeepTheirSeeds) {
  for (const auto& with : TargetsWithNodeFaults()) {
    auto without = with;
    without.erase("node_faults");
    EXPECT_EQ(PropertiesFor({}, with), PropertiesFor({}, without));
    EXPECT_EQ(PropertiesFor({"property/*"}, with), PropertiesFor({"property/*"}, without));
    EXPECT_EQ(PropertiesFor({"property/replicas"}, with).size(), 4U);
    EXPECT_TRUE(PropertiesFor({"property/replicas"}, without).empty());
  }
}

TEST(NodeFaultsTest, GeneratedScenariosLoadAndHaveOnlyPossibleSteps) {
  env::PosixFileSystem files;
  const auto suite = suite::Suite::Open(files, ".").value();
  for (const auto& capabilities : TargetsWithNodeFaults()) {
    const auto chosen = PropertiesFor({"property/replicas"}, capabilities);
    for (uint64_t seed = 0; seed < 80; ++seed) {
      const auto& property = generate::Properties()[chosen[seed % chosen.size()]];
      const auto made = generate::Generate(property, seed, {seed + 1, capabilities});
      const std::string json = scenario::PrintScenario(made);
      auto loaded = scenario::LoadScenario("generated", made.id, json, suite.requirements());
      ASSERT_TRUE(loaded.ok()) << loaded.status().message();
      EXPECT_EQ(scenario::PrintScenario(loaded.value()), json);
      shrink::Repair(loaded.value());
      EXPECT_EQ(loaded.value().steps.size(), made.steps.size()) << json;
    }
  }
}

// Returns the rolling changes of 40 seeds, as JSON.
std::string RollingChangesFor(const generate::GenerateOptions& options) {
  const auto chosen = PropertiesFor({"property/replicas/*/rolling"}, options.capabilities);
  const auto& property = generate::Properties().at(chosen.at(0));
  std::string json;
  for (uint64_t seed = 0; seed < 40; ++seed)
    json += scenario::PrintScenario(generate::Generate(property, seed, options));
  return json;
}

TEST(NodeFaultsTest, BothKindsOfServerAreUpgradedOnlyIfThereIsAnOlderOne) {
  for (auto capabilities : TargetsWithNodeFaults()) {
    capabilities.insert("older_server");
    EXPECT_NE(RollingChangesFor({20, capabilities}).find("\"older\""), std::string::npos);
    capabilities.erase("older_server");
    EXPECT_EQ(RollingChangesFor({20, capabilities}).find("\"older\""), std::string::npos);
  }
}

TEST(NodeFaultsTest, ATargetWithItsOwnUsersGetsNoSystemAccount) {
  generate::GenerateOptions options{20, TargetsWithNodeFaults().front()};
  EXPECT_NE(RollingChangesFor(options).find("system_account"), std::string::npos);
  options.has_own_users = true;
  EXPECT_EQ(RollingChangesFor(options).find("system_account"), std::string::npos);
}

TEST(NodeFaultsTest, RepairDropsStepsOnNodesInTheWrongState) {
  scenario::Scenario made;
  made.needs = {"nodes", "node_faults"};
  made.cluster.emplace();
  made.steps = {{"", scenario::Start{}},       {"", scenario::Start{}, "a"},
                {"", scenario::Resume{}, "b"}, {"", scenario::Pause{}, "b"},
                {"", scenario::Elect{}, "b"},  {"", scenario::CheckReplicas{}}};
  shrink::Repair(made);
  ASSERT_EQ(made.steps.size(), 3U);
  EXPECT_TRUE(scenario::Is<scenario::Pause>(made.steps[1].action));
}

}  // namespace
}  // namespace atrest::campaign
