#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::generate {
namespace {

TEST(FocusOverlapTest, EachStoryOverlapsAndLoadsAgain) {
  env::PosixFileSystem files;
  const suite::Suite suite = suite::Suite::Open(files, ".").value();
  for (const Property& property : Properties()) {
    if (!std::string(property.id).starts_with("property/overlap")) continue;
    std::set<std::string> capabilities = {"file", "kill"};
    capabilities.insert(property.needs.begin(), property.needs.end());
    for (uint64_t seed = 0; seed < 10; ++seed) {
      const std::string text =
          scenario::PrintScenario(Generate(property, seed, {20, capabilities}));
      const auto loaded = scenario::LoadScenario("story", "story", text, suite.requirements());
      ASSERT_TRUE(loaded.ok()) << loaded.status().message();
      EXPECT_TRUE(scenario::HasOverlapStep(loaded.value()));
      EXPECT_EQ(scenario::PrintScenario(loaded.value()), text);
    }
  }
}

TEST(FocusOverlapTest, TwoThirdsOfTheSeedsKeepTheirProperty) {
  const std::vector<size_t> turns = {0, 1, 2, 3};
  EXPECT_EQ(WithGuestTurns(turns, {"file"}), turns);
  const std::vector<size_t> all =
      WithGuestTurns(turns, {"file", "kill", "jetstream", "nodes", "overlap"});
  ASSERT_EQ(all.size(), 48U);
  std::map<size_t, int> kept;
  std::map<std::string, int> guests;
  for (size_t seed = 0; seed < all.size(); ++seed) {
    if (all[seed] == turns[seed % turns.size()]) {
      ++kept[all[seed]];
    } else {
      ++guests[Properties()[all[seed]].id];
    }
  }
  for (const size_t turn : turns) EXPECT_EQ(kept[turn], 8);
  const std::map<std::string, int> expected = {{"property/overlap/jetstream", 4},
                                               {"property/variants/jetstream/clusters", 4},
                                               {"property/variants/jetstream/recoveries", 8}};
  EXPECT_EQ(guests, expected);
}

}  // namespace
}  // namespace atrest::generate
