#include "harness/conformance/cases/rounds/case.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/cases/rounds/settling.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/step_order.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {
namespace {

constexpr uint64_t kSeeds = 1000;
const std::set<std::string> kOfAStore = {"file", "memory", "kill", "format:stan-file-1"};
const std::set<std::string> kOfAServer = {"file",   "memory", "kill",    "format:stan-file-1",
                                          "client", "raw",    "program", "clock"};

Case Made(uint64_t seed, const std::set<std::string>& capabilities) {
  return MakeCase(seed, {30, capabilities});
}

TEST(CaseTest, SameSeedMakesTheSameCase) {
  for (uint64_t seed = 1; seed <= 50; ++seed)
    EXPECT_EQ(PrintCase(Made(seed, kOfAServer)), PrintCase(Made(seed, kOfAServer)));
  EXPECT_NE(PrintCase(Made(1, kOfAServer)), PrintCase(Made(2, kOfAServer)));
}

TEST(CaseTest, EveryCasePassesTheChecksOfScenariosAndIsReadBackUnchanged) {
  env::PosixFileSystem files;
  const auto suite = suite::Suite::Open(files, ".").value();
  for (const auto& capabilities : {kOfAStore, kOfAServer}) {
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      const std::string printed = PrintCase(Made(seed, capabilities));
      const auto loaded = LoadCase("case.json", printed, suite.requirements());
      ASSERT_TRUE(loaded.ok()) << loaded.status().message() << "\n" << printed;
      ASSERT_EQ(PrintCase(loaded.value()), printed);
    }
  }
}

TEST(CaseTest, EveryCaseIsInOrderUnequivocalAndStopped) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Case one = Made(seed, kOfAServer);
    EXPECT_GE(one.scenario.steps.size(), 30u);
    EXPECT_TRUE(IsUnequivocal(one.scenario)) << seed;
    scenario::Order order;
    for (const scenario::Step& step : one.scenario.steps) {
      ASSERT_EQ(order.WhyNot(step), "") << scenario::Describe(step.action);
      ASSERT_FALSE(order.IsIdle(step.action)) << scenario::Describe(step.action);
      order.Take(step);
    }
    EXPECT_FALSE(order.is_running());
  }
}

TEST(CaseTest, AsksNothingThatTheTargetsCannotDo) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    for (const scenario::Step& step : Made(seed, {"file"}).scenario.steps) {
      EXPECT_FALSE(std::holds_alternative<scenario::Kill>(step.action));
      EXPECT_FALSE(std::holds_alternative<scenario::ClientStep>(step.action));
      if (const auto* start = std::get_if<scenario::Start>(&step.action)) {
        EXPECT_EQ(start->settings.store, "file");
        EXPECT_TRUE(start->settings.arguments.empty());
      }
    }
  }
}

TEST(CaseTest, CoversEveryKindOfStep) {
  std::set<size_t> actions;
  std::set<size_t> client_steps;
  std::set<size_t> operations;
  bool exchanges = false;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Case one = Made(seed, kOfAServer);
    exchanges = exchanges || !one.exchanges.empty();
    for (const scenario::Step& step : one.scenario.steps) {
      actions.insert(step.action.index());
      if (const auto* client = std::get_if<scenario::ClientStep>(&step.action))
        client_steps.insert(client->index());
      if (const auto* tamper = std::get_if<scenario::Tamper>(&step.action)) {
        for (const auto& operation : tamper->operations) operations.insert(operation.index());
      }
    }
  }
  // All but golden, inspect, interrupt, database, overlap, five steps of clusters and JetStream's.
  EXPECT_EQ(actions.size(), std::variant_size_v<scenario::ActionVariant> - 11);
  EXPECT_GE(client_steps.size(), 8u);
  // All but those that forge, roll back, run SQL, add a block, and remove parts of a Raft log.
  EXPECT_EQ(operations.size(), std::variant_size_v<scenario::TamperOperation> - 8);
  EXPECT_TRUE(exchanges);
}

TEST(CaseTest, ARoundAndEachOfItsHistoriesAreValidScenarios) {
  env::PosixFileSystem files;
  const auto suite = suite::Suite::Open(files, ".").value();
  generate::GenerateOptions options{30, {"file", "jetstream", "kill"}};
  for (const int minor : {9, 10, 11, 12, 14}) {
    options.history.server.minor = minor;
    const Case round = MakeRound(static_cast<uint64_t>(minor), 8, options);
    EXPECT_EQ(PrintCase(round), PrintCase(MakeRound(round.seed, 8, options)));
    ASSERT_EQ(HistoriesOf(round).size(), 8U);
    for (const std::string& history : HistoriesOf(round)) {
      const std::string printed = PrintCase(PartOfRound(round, {history}));
      const auto loaded = LoadCase("case.json", printed, suite.requirements());
      ASSERT_TRUE(loaded.ok()) << loaded.status().message();
      EXPECT_TRUE(loaded.value().is_dense);
      EXPECT_EQ(HistoriesOf(loaded.value()), std::set{history});
    }
  }
}

}  // namespace
}  // namespace atrest::compare
