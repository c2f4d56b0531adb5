#include "harness/conformance/cases/suite/choose.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/conformance/cases/suite/suite.h"
#include "reference/env/posix_env.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;
using testing::ElementsAre;

Scenario Citing(const std::string& id, std::vector<std::string> requirements, int starts,
                std::vector<std::string> needs = {"file"}) {
  Scenario scenario;
  scenario.id = id;
  scenario.requirements = std::move(requirements);
  scenario.needs = std::move(needs);
  for (int i = 0; i < starts; ++i) scenario.steps.push_back({"", scenario::Start{}});
  return scenario;
}

std::vector<std::string> IdsOf(const std::vector<Scenario>& scenarios) {
  std::vector<std::string> ids;
  for (const Scenario& scenario : scenarios) ids.push_back(scenario.id);
  return ids;
}

TEST(QuickTest, TakesTheCheapestThatCiteARequirement) {
  EXPECT_THAT(IdsOf(QuickOf({Citing("a", {"R-1"}, 3), Citing("b", {"R-1"}, 1),
                             Citing("c", {"R-2"}, 2), Citing("d", {"R-1"}, 2)},
                            {})),
              ElementsAre("b", "c"));
}

TEST(QuickTest, PrefersOneThatCitesMoreForTheSamePrice) {
  EXPECT_THAT(
      IdsOf(QuickOf(
          {Citing("a", {"R-1"}, 1), Citing("b", {"R-2"}, 1), Citing("c", {"R-1", "R-2"}, 1)}, {})),
      ElementsAre("c"));
}

TEST(QuickTest, TakesWhatItIsToldBesides) {
  EXPECT_THAT(IdsOf(QuickOf({Citing("a", {"R-1"}, 3), Citing("b", {"R-1"}, 1),
                             Citing("c", {"R-2"}, 2), Citing("d", {"R-2"}, 1)},
                            {"a", "d"})),
              ElementsAre("a", "d"));
}

TEST(QuickTest, ItsListNamesScenarios) {
  env::PosixFileSystem files;
  const auto suite = Suite::Open(files, ".").value();
  const auto all = IdsOf(suite.Load({}).value());
  for (const std::string& id : suite.LoadQuick().value())
    EXPECT_NE(std::ranges::find(all, id), all.end()) << "scenarios/quick.txt: " << id;
}

TEST(QuickTest, PrefersWhatAnyTargetCanDo) {
  EXPECT_THAT(
      IdsOf(QuickOf(
          {Citing("a", {"R-1"}, 1, {"file", "program"}), Citing("b", {"R-1"}, 1, {"file"})}, {})),
      ElementsAre("b"));
}

TEST(QuickTest, TouchesEveryRequirementThatOurScenariosCite) {
  env::PosixFileSystem files;
  const auto all = Suite::Open(files, ".").value().Load({}).value();
  const auto quick = QuickOf(all, {});
  const auto cited = [](const std::vector<Scenario>& scenarios) {
    std::set<std::string> ids;
    for (const Scenario& scenario : scenarios)
      ids.insert(scenario.requirements.begin(), scenario.requirements.end());
    return ids;
  };
  EXPECT_EQ(cited(quick), cited(all));
  EXPECT_LT(quick.size(), all.size() / 2);
  EXPECT_TRUE(std::ranges::is_sorted(IdsOf(quick)));
}

Scenario OfACluster(Scenario scenario) {
  scenario.cluster = scenario::Cluster{3, {}, {}};
  return scenario;
}

TEST(QuickOnServersTest, TakesOneClusterScenarioOfEachFolder) {
  const std::vector<Scenario> all = {Citing("a/covers", {"R-1"}, 1),
                                     Citing("a/repeats", {"R-1"}, 2),
                                     Citing("b/alone_in_folder", {"R-1"}, 3),
                                     OfACluster(Citing("c/long", {"R-2"}, 2)),
                                     OfACluster(Citing("c/short", {"R-3"}, 1)),
                                     OfACluster(Citing("d/listed", {"R-4"}, 2)),
                                     OfACluster(Citing("d/short", {"R-5"}, 1))};
  EXPECT_THAT(IdsOf(QuickOnServers(all, {"d/listed"})),
              ElementsAre("a/covers", "b/alone_in_folder", "c/short", "d/listed"));
}

TEST(QuickOnServersTest, TakesEveryFourthScenarioOfJetstream) {
  std::vector<Scenario> all;
  for (const char name : std::string("012345678"))
    all.push_back(Citing(std::string("j/") + name, {"J-1"}, 1, {"file", "jetstream"}));
  EXPECT_THAT(IdsOf(QuickOnServers(all, {})), ElementsAre("j/0", "j/4", "j/8"));
  all[4].steps.push_back({"", scenario::Publish{"large", {std::string(1'000'000, 'x')}}});
  EXPECT_THAT(IdsOf(QuickOnServers(all, {})), ElementsAre("j/0", "j/5"));
}

TEST(StartingOrderTest, SeveralJobsStartTheLongestFirst) {
  const std::vector<Scenario> all = {Citing("a", {}, 1), OfACluster(Citing("b", {}, 1)),
                                     Citing("c", {}, 2), OfACluster(Citing("d", {}, 2))};
  EXPECT_THAT(StartingOrder(all, 2), ElementsAre(3, 1, 0, 2));
  EXPECT_THAT(StartingOrder(all, 1), ElementsAre(0, 1, 2, 3));
}

TEST(PatternTest, IdsFoldersAndGlobs) {
  EXPECT_TRUE(MatchesPattern("crypto/a", "crypto/a"));
  EXPECT_TRUE(MatchesPattern("crypto", "crypto/a/b"));
  EXPECT_TRUE(MatchesPattern("crypto/", "crypto/a"));
  EXPECT_TRUE(MatchesPattern("*/a?", "crypto/x/ab"));
  EXPECT_FALSE(MatchesPattern("crypt", "crypto/a"));
  EXPECT_FALSE(MatchesPattern("*/b", "crypto/a"));
  EXPECT_FALSE(MatchesPattern("", "crypto/a"));
}

}  // namespace
}  // namespace atrest::suite
