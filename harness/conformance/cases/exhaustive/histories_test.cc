#include "harness/conformance/cases/exhaustive/histories.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/cases/exhaustive/store_plan.h"
#include "harness/scenario/kinds.h"

namespace atrest::enumeration {
namespace {

const driver::TargetInfo kStreamsOf15{"nats-server", "nats-server: v2.15.1", {"file", "jetstream"}};
const driver::TargetInfo kChannelsWithClients{"stan", "0.25.6", {"file", "kill", "client"}};

std::vector<ShortHistory> AllHistories(const Vocabulary& words, size_t depth) {
  std::vector<ShortHistory> all;
  ForEachHistory(words, depth, [&](ShortHistory history) {
    all.push_back(std::move(history));
    return true;
  });
  return all;
}

std::set<std::string> TextsOfHistories(const Vocabulary& words, size_t depth) {
  std::set<std::string> texts;
  for (const ShortHistory& history : AllHistories(words, depth))
    EXPECT_TRUE(texts.insert(Describe(history, words)).second);
  return texts;
}

TEST(ShortHistoriesTest, EveryStepFollowsEveryStepThatWrites) {
  const Vocabulary words = StreamVocabulary(kStreamsOf15, 1);
  const std::set<std::string> texts = TextsOfHistories(words, 2);
  ASSERT_EQ(words.kinds.size(), 10U);
  for (const ShortKind& kind : words.kinds) {
    EXPECT_TRUE(texts.contains(kind.name + ": no step"));
    if (!kind.prelude.empty()) continue;
    for (const char* first : {"one", "many", "rollup", "compact", "trim"}) {
      for (const ShortStep& next : words.steps) {
        EXPECT_EQ(texts.contains(kind.name + ": " + first + ", " + next.name),
                  next.role != StepRole::kPrepares && next.is_enumerated)
            << next.name;
      }
    }
  }
  EXPECT_TRUE(texts.contains("queue: lapse, restart"));
  EXPECT_FALSE(texts.contains("queue: lapse, one"));
  EXPECT_FALSE(texts.contains("plain: consumer, erase"));
}

TEST(ShortHistoriesTest, EveryStepOccursAtADepthOfOne) {
  for (const Vocabulary& words :
       {StreamVocabulary(kStreamsOf15, 1), ChannelVocabulary(kChannelsWithClients)}) {
    std::set<size_t> steps;
    for (const ShortHistory& history : AllHistories(words, 1))
      steps.insert(history.steps.begin(), history.steps.end());
    for (size_t index = 0; index < words.steps.size(); ++index) {
      const ShortStep& step = words.steps[index];
      if (step.role == StepRole::kPrepares) continue;
      EXPECT_EQ(steps.contains(index), step.is_enumerated) << step.name;
    }
  }
}

TEST(ShortHistoriesTest, NoClientTouchesAnUnreadStreamAtTheFirstVisit) {
  const Vocabulary words = StreamVocabulary(kStreamsOf15, 1);
  const std::vector<ShortHistory> all = AllHistories(words, 0);
  ASSERT_EQ(Describe(all.back(), words), "unread: no step");
  const Visits visits = PlanStore(all, words, {}, /*ends_with_kill=*/false).visits;
  EXPECT_EQ(std::ranges::count(visits.steps[0].owners, all.size() - 1, &StepOwner::history), 0);
  EXPECT_GT(std::ranges::count(visits.steps[1].owners, all.size() - 1, &StepOwner::history), 0);
}

TEST(ShortHistoriesTest, EachHistoryHasAStreamOfItsOwn) {
  const Vocabulary words = StreamVocabulary(kStreamsOf15, 1);
  std::map<std::string, std::string> named;
  for (const ShortHistory& history : AllHistories(words, 2))
    EXPECT_TRUE(named.emplace(history.name, Describe(history, words)).second);
}

TEST(ShortHistoriesTest, ALargerBoundKeepsTheNamesOfTheShorterHistories) {
  const Vocabulary words = ChannelVocabulary(kChannelsWithClients);
  const auto fewer = AllHistories(words, 2);
  const auto more = AllHistories(words, 3);
  ASSERT_GT(more.size(), fewer.size());
  std::map<std::string, std::string> named;
  for (const ShortHistory& history : more) named[history.name] = Describe(history, words);
  for (const ShortHistory& history : fewer)
    EXPECT_EQ(named[history.name], Describe(history, words));
}

TEST(ShortHistoriesTest, ATargetHasOnlyTheStepsAndExhaustiveTestsThatItCanPerform) {
  const driver::TargetInfo bare{"store", "1", {"file", "always_encrypts"}};
  EXPECT_FALSE(TextsOfHistories(ChannelVocabulary(bare), 1).contains("plain: acked"));
  EXPECT_TRUE(
      TextsOfHistories(ChannelVocabulary(kChannelsWithClients), 1).contains("plain: acked"));
  std::vector<std::string> ids;
  for (const ExhaustiveTest& test : ExhaustiveTestsFor(bare)) ids.push_back(test.head.id);
  EXPECT_EQ(ids, (std::vector<std::string>{"short/aes_to_chacha/after_stop",
                                           "short/chacha_to_aes/after_stop",
                                           "short/wrong_key/after_stop"}));
}

// The steps of each history in the plan, with "|" for each restart after its first step.
std::vector<std::string> PlannedSteps(const std::vector<ShortHistory>& store,
                                      const Vocabulary& words) {
  const OwnedSteps plan = PlanStore(store, words, {}, /*ends_with_kill=*/true).histories;
  std::vector<std::string> texts(store.size());
  for (size_t i = 0; i < plan.steps.size(); ++i) {
    const StepOwner owner = plan.owners[i];
    const auto* start = scenario::As<scenario::Start>(plan.steps[i].action);
    if (start != nullptr && !start->settings.max_age_ms) {
      for (std::string& text : texts) text += text.empty() ? "" : "|";
    } else if (owner.step != StepOwner::kAll) {
      const std::string word = " " + words.steps[owner.step].name;
      if (!texts[owner.history].ends_with(word)) texts[owner.history] += word;
    }
  }
  EXPECT_TRUE(scenario::Is<scenario::Kill>(plan.steps.back().action));
  return texts;
}

TEST(ShortHistoriesTest, EachHistoryInASharedStoreMeetsExactlyItsOwnRestarts) {
  const Vocabulary words = ChannelVocabulary(kChannelsWithClients);
  std::map<std::string, std::vector<ShortHistory>> stores;
  for (const ShortHistory& history : AllHistories(words, 3))
    stores[StoreKeyOf(history, words)].push_back(history);
  for (const auto& [key, store] : stores) {
    const std::vector<std::string> planned = PlannedSteps(store, words);
    for (size_t i = 0; i < store.size(); ++i) {
      std::string expected;
      for (const size_t step : store[i].steps) {
        const std::string word = " " + words.steps[step].name;
        if (words.steps[step].restart != Restart::kNone) {
          expected += expected.empty() ? "" : "|";
        } else if (!expected.ends_with(word)) {
          expected += word;
        }
      }
      EXPECT_EQ(planned[i], expected) << Describe(store[i], words);
    }
  }
}

}  // namespace
}  // namespace atrest::enumeration
