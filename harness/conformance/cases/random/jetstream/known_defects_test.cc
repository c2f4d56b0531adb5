// Checks that the generator avoids known defects, on the releases that the register names.
#include "harness/conformance/cases/random/jetstream/known_defects.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "reference/env/posix_env.h"

namespace atrest::generate::history {
namespace {

// Where no list says whether a release has the defect, the generator may be more careful.
TEST(AvoidedDefectsTest, TheReleasesAreThoseOfTheRegister) {
  env::PosixFileSystem files;
  const suite::ScorecardRules rules = suite::ScorecardRules::Load(files, ".").value();
  const auto affects = [&](std::string_view id, const std::string& name) {
    return std::ranges::any_of(rules.defects, [&](const suite::Defect& defect) {
      return defect.id == id && defect.Affects(name);
    });
  };
  for (int minor = kOldestRelease.minor; minor <= kNewestRelease.minor; ++minor) {
    for (int patch = 0; patch < 30; ++patch) {
      const std::string name = "2." + std::to_string(minor) + "." + std::to_string(patch);
      const bool is_measured = files.Exists("scenarios/known_failures/jetstream-" + name + ".txt");
      const HistoryOptions options{.server = {2, minor, patch}};
      for (const AvoidedDefect& avoided : AvoidedDefects()) {
        if (!is_measured && !affects(avoided.id, name)) continue;
        EXPECT_EQ(HasDefect(options.server, avoided.id), affects(avoided.id, name))
            << avoided.id << " on " << name;
      }
      EXPECT_FALSE(affects("js-91", name) && MayMixFilters(Draft(1, options))) << name;
    }
  }
}

TEST(AvoidedDefectsTest, AStreamThatWouldOverflowWithoutItsIndexIsNotConverted) {
  const HistoryOptions options{.server = {2, 14, 5}};
  Draft draft(1, options);
  StreamState& stream = draft.streams.emplace_back("", scenario::MakeStream{"S"});
  stream.was_written = true;
  stream.config.max_messages = stream.superseded = 3;
  EXPECT_TRUE(PrepareForConversion(draft, Feature::kCipherChanges));
  ++stream.superseded;
  EXPECT_FALSE(PrepareForConversion(draft, Feature::kCipherChanges));
}

TEST(AvoidedDefectsTest, OnlyAnOldClusterIsSparedAKillAfterAStreamHasGotNewReplicas) {
  const auto has_such_kill = [](Release release, bool known_defects) {
    HistoryOptions options{.cluster = true, .server = release};
    options.known_defects = known_defects;
    options.swarm = false;
    options.features = {Feature::kKills, Feature::kTopology};
    for (uint64_t seed = 0; seed < 10; ++seed) {
      bool has_moved = false;
      for (const scenario::Step& step : GenerateHistory(seed, options).steps) {
        has_moved = has_moved || scenario::Is<scenario::MoveStream>(step.action);
        if (has_moved && scenario::Is<scenario::Kill>(step.action)) return true;
      }
    }
    return false;
  };
  EXPECT_FALSE(has_such_kill({2, 9, 10}, /*known_defects=*/false));
  EXPECT_TRUE(has_such_kill({2, 9, 10}, /*known_defects=*/true));
  EXPECT_TRUE(has_such_kill({2, 14, 5}, /*known_defects=*/false));
}

TEST(AvoidedDefectsTest, ThePurgeThatAReplicaRepeatsIsThatOfAnEmptyObject) {
  const auto first_object = [](Release release) {
    HistoryOptions options{.features = {Feature::kObjects}, .swarm = false, .server = release};
    options.will_be_replicated = true;
    for (uint64_t seed = 0; seed < 10; ++seed) {
      for (const scenario::Step& step : GenerateHistory(seed, options).steps) {
        if (const auto* put = scenario::As<scenario::PutObject>(step.action)) return put->data;
      }
    }
    return std::string("no object");
  };
  EXPECT_EQ(first_object({2, 10, 29}), "");
  EXPECT_TRUE(first_object({2, 14, 5}).starts_with("object"));
}

TEST(AvoidedDefectsTest, AStoryUsesOnlyWhatItsReleaseHas) {
  const auto features_on = [](Release release) {
    const auto property = std::ranges::find_if(Properties(), [](const Property& one) {
      return std::string(one.id) == "property/jetstream/changes";
    });
    GenerateOptions options;
    options.capabilities = {"jetstream", "file"};
    options.history.server = release;
    Features features;
    for (uint64_t seed = 0; seed < 50; ++seed) {
      const scenario::Settings* previous = nullptr;
      for (const scenario::Step& step : Generate(*property, seed, options).steps) {
        features.merge(FeaturesOf(step, previous));
        if (const auto* start = scenario::As<scenario::Start>(step.action))
          previous = &start->settings;
      }
    }
    return features;
  };
  for (const Feature feature : {Feature::kCompression, Feature::kKeyChanges}) {
    EXPECT_FALSE(features_on({2, 9, 10}).contains(feature));
    EXPECT_TRUE(features_on({2, 10, 0}).contains(feature));
    EXPECT_TRUE(features_on(ReleaseIn("a server without a version")).contains(feature));
  }
}

// Counts the stories in which a step of the kind `trigger` meets an unreadable stream, and a step
// of the kind `later` follows.
size_t CountStories(const std::string& id, const std::string& defect, const char* trigger,
                    const char* later) {
  const auto property =
      std::ranges::find_if(Properties(), [&](const Property& one) { return one.id == id; });
  GenerateOptions options;
  options.capabilities = {"jetstream", "file", "nodes"};
  options.defects = {defect};
  size_t count = 0;
  for (uint64_t seed = 0; seed < 100; ++seed) {
    const scenario::Scenario story = Generate(*property, seed, options);
    const std::vector<scenario::StepResult> results(story.steps.size(),
                                                    {scenario::StepResult::Kind::kRight});
    bool is_triggered = false;
    bool is_followed = false;
    for (const verdict::Event& event : scenario::FactsOf(story, results).events) {
      for (const auto& [name, facts] : event.streams) {
        is_triggered = is_triggered || (facts.contains(trigger) && facts.contains("unreadable"));
        is_followed = is_followed || (is_triggered && facts.contains(later));
      }
    }
    count += is_followed ? 1 : 0;
  }
  return count;
}

TEST(AvoidedDefectsTest, AStreamThatAKnownDefectDestroysIsReadButNotWrittenAgain) {
  const std::string id = "property/jetstream/mistakes";
  EXPECT_GT(CountStories(id, "js-19", "make_stream", "read"), 0U);
  EXPECT_EQ(CountStories(id, "js-19", "make_stream", "publish"), 0U);
  EXPECT_GT(CountStories(id, "", "make_stream", "publish"), 0U);
}

TEST(AvoidedDefectsTest, NoStoryUndoesARotationInAClusterThatIsKnownToLoseItsStreams) {
  const std::string id = "property/jetstream/cluster/changes";
  EXPECT_EQ(CountStories(id, "js-65", "start", "read"), 0U);
  EXPECT_GT(CountStories(id, "", "start", "read"), 0U);
}

}  // namespace
}  // namespace atrest::generate::history
