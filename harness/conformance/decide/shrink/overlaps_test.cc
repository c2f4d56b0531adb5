#include <gtest/gtest.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <variant>

#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/series.h"

namespace atrest::shrink {
namespace {

// The failing step of the minimum, if a scenario fails at its first step for which `fails` holds.
scenario::Action ShrunkOverlap(const std::function<bool(const scenario::Action&)>& fails) {
  scenario::Overlap overlap{.publishers = {}, .readers = {{"foo"}}, .kill_after = 50};
  for (const char* text : {"north", "south", "east"})
    overlap.publishers.push_back({"foo", scenario::PayloadsOf({text, 32})});
  scenario::Scenario large;
  large.requirements = {"D-01"};
  large.steps = {{"", scenario::Start{}}, {"", overlap}, {"", scenario::Kill{}}};
  const auto run = [&](const scenario::Scenario& candidate) -> std::optional<size_t> {
    for (size_t at = 0; at < candidate.steps.size(); ++at) {
      if (fails(candidate.steps[at].action)) return at;
    }
    return std::nullopt;
  };
  return Minimise(large, {}, run, {}, nullptr).scenario.steps.back().action;
}

TEST(ShrinkOverlapsTest, KeepsOnlyTheClientsAndMessagesThatAreNeeded) {
  const auto overlap = std::get<scenario::Overlap>(ShrunkOverlap([](const auto& action) {
    const auto publishers = scenario::PublishesOf(action);
    return publishers.size() > 1 && publishers[0].payloads.size() >= 4;
  }));
  EXPECT_EQ(overlap.publishers.size(), 2U);
  EXPECT_EQ(scenario::MessageCountOf(overlap), 8U);
  EXPECT_TRUE(overlap.readers.empty());
  EXPECT_EQ(overlap.kill_after, 0U);
}

TEST(ShrinkOverlapsTest, AFailureThatNeedsNoOverlapGetsAPublish) {
  EXPECT_TRUE(std::holds_alternative<scenario::Publish>(
      ShrunkOverlap([](const auto& action) { return !scenario::PublishesOf(action).empty(); })));
}

}  // namespace
}  // namespace atrest::shrink
