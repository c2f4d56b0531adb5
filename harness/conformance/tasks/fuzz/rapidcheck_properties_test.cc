// Runs the properties of `atrest fuzz` under RapidCheck. RapidCheck chooses the seeds of our
// generator, and it shrinks a failing scenario with the candidates of our shrinker.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/detail/TestListenerAdapter.h>

#include <optional>
#include <set>
#include <string>

#include "harness/conformance/decide/shrink/candidates.h"
#include "harness/conformance/tasks/fuzz/testing/campaign_fixture.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"

namespace atrest::campaign {
namespace {

using scenario::PrintScenario;
using scenario::Scenario;

// Only candidates with a shorter text are offered, so that shrinking terminates.
rc::Seq<Scenario> ShrinksOf(const Scenario& failing) {
  auto candidates = rc::seq::map(rc::seq::fromContainer(shrink::DropCandidates(failing)),
                                 [failing](const auto& drop) {
                                   Scenario candidate = failing;
                                   drop(candidate);
                                   return candidate;
                                 });
  return rc::seq::filter(
      std::move(candidates), [size = PrintScenario(failing).size()](const Scenario& candidate) {
        return !candidate.steps.empty() && PrintScenario(candidate).size() < size;
      });
}

rc::Gen<Scenario> ScenariosOf(const generate::Property& property,
                              const generate::GenerateOptions& options) {
  return [&property, options](rc::Random random, int /*size*/) {
    return rc::shrinkable::shrinkRecur(generate::Generate(property, random.next(), options),
                                       &ShrinksOf);
  };
}

struct Counterexample {
  Scenario generated;
  Scenario shrunk;
};

// Decides whether the findings of one scenario fail a check.
using FailsCheck = bool (*)(const Tally&);

bool BreaksConformance(const Tally& tally) {
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    const Failure& failure = tally.failure(i);
    if (failure.suite == verdict::Suite::kConformance && !failure.disputed()) return true;
  }
  return false;
}

// No list accepts known defects here, so a weakness that another property is about does not count.
bool BreaksTheProperty(const Tally& tally) {
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    const Failure& failure = tally.failure(i);
    const generate::Property& property = generate::Properties()[failure.property];
    const bool is_own =
        property.is_mixed || std::ranges::contains(property.requirements, failure.requirement);
    if (is_own && !failure.disputed()) return true;
  }
  return BreaksConformance(tally);
}

class RapidCheckPropertiesTest : public testing::Test, protected CampaignFixture {
 protected:
  // The next two functions use the target and the single property that were selected with On().
  bool Fails(const Scenario& scenario, FailsCheck fails) {
    Tally tally;
    const Status status = Cases(suite_, files_, options_).Run(0, scenario, tally);
    EXPECT_TRUE(status.ok()) << status.message();
    return fails(tally);
  }

  // The seed is fixed, because some properties are broken by only a few of their scenarios.
  std::optional<Counterexample> Check(FailsCheck fails, int cases, bool shrinks = true) {
    const generate::Property& property = generate::Properties()[options_.properties.at(0)];
    const rc::Gen<Scenario> scenarios = ScenariosOf(property, options_.generate);
    std::optional<Counterexample> found;
    const auto holds = [&] {
      const Scenario scenario = *scenarios;
      if (!Fails(scenario, fails)) return true;
      found = Counterexample{found ? found->generated : scenario, scenario};
      return false;
    };
    rc::detail::TestParams parameters;
    parameters.seed = 1;
    parameters.maxSuccess = cases;
    parameters.disableShrinking = !shrinks;
    // The default listener would report the expected failures when the program exits.
    rc::detail::TestListenerAdapter silent;
    const auto result = rc::detail::checkTestable(holds, rc::detail::TestMetadata{property.id, ""},
                                                  parameters, silent);
    EXPECT_EQ(result.is<rc::detail::SuccessResult>(), !found.has_value()) << result;
    return found;
  }
};

// The reference has the weaknesses of the real server, so it breaks these hardening properties.
const std::set<std::string> kBrokenByTheReference = {
    "property/crypto/wrong_key_is_noticed",
    "property/crypto/one_key_a_channel",
    "property/crypto/empty_key",
    "property/crypto/unused_key",
    "property/crypto/looks_sealed",
    "property/crypto/head_of_line",
    "property/crypto/off_is_noticed",
    "property/crypto/no_downgrade",
    "property/crypto/explicit_empty",
    "property/store/removed_stay",
    "property/tamper/swap",
    "property/tamper/replay",
    "property/tamper/forge",
    "property/tamper/code_byte",
    "property/tamper/sequence",
    "property/tamper/metadata",
    "property/tamper/moved_channel",
    "property/tamper/rollback",
    "property/tamper/cut_tail",
    "property/tamper/cut_middle",
    "property/everything",
};

TEST_F(RapidCheckPropertiesTest, EachHoldsOnTheReferenceExceptForItsKnownWeaknesses) {
  constexpr int kCases = 10;
  const std::set<std::string> capabilities = On("inproc").generate.capabilities;
  size_t checked = 0;
  for (const generate::Property& property : generate::Properties()) {
    if (!generate::IsFor(property, capabilities)) continue;
    ++checked;
    On("inproc", {property.id});
    const bool is_weak = kBrokenByTheReference.contains(property.id);
    if (const auto found = Check(is_weak ? BreaksConformance : BreaksTheProperty, kCases))
      ADD_FAILURE() << property.id << " is broken by\n" << PrintScenario(found->shrunk);
  }
  EXPECT_GE(checked, 64U);
}

TEST_F(RapidCheckPropertiesTest, FindsEachKnownWeaknessOfTheReference) {
  for (const std::string& id : kBrokenByTheReference) {
    On("inproc", {id});
    EXPECT_TRUE(Check(BreaksTheProperty, 100, /*shrinks=*/false).has_value()) << id;
  }
}

TEST_F(RapidCheckPropertiesTest, FindsAPlantedFaultAndShrinksItsScenario) {
  struct PlantedFault {
    const char* target;
    const char* property;
    size_t steps_max;
  };
  for (const auto& [target, property, steps_max] : {
           PlantedFault{"canary:lazy-key", "property/crypto/plain_then_sealed", 6},
           PlantedFault{"canary:read-leak", "property/crypto/canaries", 4},
           PlantedFault{"canary:wrong-key-loss", "property/crypto/wrong_then_right", 7},
       }) {
    SCOPED_TRACE(target);
    On(target, {property});
    const auto found = Check(BreaksTheProperty, 100);
    ASSERT_TRUE(found.has_value());
    const std::string text = PrintScenario(found->shrunk);
    EXPECT_GE(found->generated.steps.size(), 20U);
    EXPECT_LE(found->shrunk.steps.size(), steps_max) << text;
    const auto loaded = scenario::LoadScenario("shrunk", property, text, suite_.requirements());
    ASSERT_TRUE(loaded.ok()) << loaded.status().message() << '\n' << text;
    EXPECT_TRUE(Fails(loaded.value(), BreaksTheProperty)) << text;
    On("inproc", {property});
    EXPECT_FALSE(Fails(loaded.value(), BreaksTheProperty)) << text;
  }
}

}  // namespace
}  // namespace atrest::campaign
