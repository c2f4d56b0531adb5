#include "harness/conformance/cases/suite/shards.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/choose.h"

namespace atrest::suite {
namespace {

// Every fifth is a workload, and their costs differ.
std::vector<scenario::Scenario> MixedScenarios() {
  std::vector<scenario::Scenario> scenarios(60);
  for (size_t i = 0; i < scenarios.size(); ++i) {
    scenarios[i].id = (i % 5 == 0 ? "crash/" : "crypto/") + std::to_string(i);
    scenarios[i].steps.assign(100 + i * 7 % 5, {"", scenario::Wait{1}});
  }
  return scenarios;
}

std::map<std::string, uint64_t> ShardsById(const std::vector<scenario::Scenario>& scenarios,
                                           uint64_t count) {
  const std::vector<uint64_t> shards = DivideAmongShards(scenarios, {}, 2, count);
  std::map<std::string, uint64_t> by_id;
  for (size_t i = 0; i < scenarios.size(); ++i) by_id[scenarios[i].id] = shards.at(i);
  return by_id;
}

TEST(ShardsTest, OnlyAnIndexBelowItsCountIsAShard) {
  const Shard shard = Shard::Parse("2/3").value();
  EXPECT_EQ(std::pair(shard.index, shard.count), std::pair(uint64_t{2}, uint64_t{3}));
  for (const char* text : {"3/3", "0/0", "1", "/2", "1/", "-1/2", "0/-1", "0/2x", "0/1/2", ""})
    EXPECT_FALSE(Shard::Parse(text).ok()) << text;
}

TEST(ShardsTest, EachShardGetsItsShareOfEachKind) {
  std::map<std::pair<uint64_t, bool>, size_t> counts;
  for (const auto& [id, shard] : ShardsById(MixedScenarios(), 4)) ++counts[{shard, IsWorkload(id)}];
  EXPECT_EQ(counts.size(), 8u);
  for (const auto& [key, count] : counts) EXPECT_EQ(count, key.second ? 3u : 12u);
}

// Six exhaustive tests that share their stores, and the work of about three times as many.
std::vector<scenario::Scenario> ExhaustiveTestsAmongOthers() {
  std::vector<scenario::Scenario> scenarios(406);
  for (size_t i = 0; i < scenarios.size(); ++i) {
    scenarios[i].id = (i < 6 ? "short/" : "crypto/") + std::to_string(i);
    scenarios[i].steps.assign(100, {"", scenario::Stop{}});
  }
  return scenarios;
}

std::set<uint64_t> ShardsOfExhaustiveTests(const std::vector<uint64_t>& shards) {
  return {shards.begin(), shards.begin() + 6};
}

TEST(ShardsTest, AShardWithExhaustiveTestsGetsSoMuchLessOfTheRestAsTheirDepthCosts) {
  const auto others_beside_exhaustive = [](size_t depth) {
    const std::vector<uint64_t> shards =
        DivideAmongShards(ExhaustiveTestsAmongOthers(), {}, depth, 4);
    EXPECT_EQ(ShardsOfExhaustiveTests(shards).size(), 1U);
    return std::ranges::count(shards, shards.front()) - 6;
  };
  EXPECT_GT(others_beside_exhaustive(0), 95);
  EXPECT_LT(others_beside_exhaustive(2), 5);
}

TEST(ShardsTest, ExhaustiveTestsThatAreFarMoreThanOneShareAreDivided) {
  EXPECT_GT(
      ShardsOfExhaustiveTests(DivideAmongShards(ExhaustiveTestsAmongOthers(), {}, 3, 4)).size(),
      1U);
  EXPECT_EQ(
      ShardsOfExhaustiveTests(DivideAmongShards(ExhaustiveTestsAmongOthers(), {}, 3, 1)).size(),
      1U);
}

TEST(ShardsTest, TheOrderOfTheRunChangesNothing) {
  std::vector<scenario::Scenario> reversed = MixedScenarios();
  std::ranges::reverse(reversed);
  EXPECT_EQ(ShardsById(reversed, 3), ShardsById(MixedScenarios(), 3));
}

TEST(ShardsTest, WithMoreShardsThanScenariosEachHasAtMostOne) {
  std::vector<uint64_t> shards = DivideAmongShards(MixedScenarios(), {}, 2, ~uint64_t{0});
  std::ranges::sort(shards);
  EXPECT_EQ(std::ranges::adjacent_find(shards), shards.end());
}

}  // namespace
}  // namespace atrest::suite
