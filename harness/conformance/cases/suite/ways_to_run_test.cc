#include "harness/conformance/cases/suite/ways_to_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::suite {
namespace {

class WaysToRunTest : public testing::Test {
 protected:
  std::vector<scenario::Scenario> Derived(const std::string& id) const {
    const auto base = BaseOfVariants(suite_.Load({OriginalOf(id)}).value().at(0), MarksOf(id));
    return VariantsMarked(base.value_or(scenario::Scenario()), MarksOf(id), {{"kill"}});
  }

  std::vector<scenario::Settings> StartsOf(const std::string& id) const {
    std::vector<scenario::Settings> starts;
    const scenario::Scenario variant = Derived(id).at(0);
    for (const scenario::Step& step : variant.steps) {
      if (const auto* start = scenario::As<scenario::Start>(step.action))
        starts.push_back(start->settings);
    }
    return starts;
  }

  env::PosixFileSystem files_;
  const Suite suite_ = Suite::Open(files_, ".").value();
};

// The mark of this kind in an id, or "" for the usual way.
std::string WayIn(const std::string& id, std::string_view kind) {
  const size_t at = id.find(kind);
  return at == std::string::npos ? "" : id.substr(at, id.find('+', at + 1) - at);
}

TEST_F(WaysToRunTest, InCiEachModeMeetsEachSourceAndEachOfThemMeetsEachChange) {
  const ScorecardRules rules = ScorecardRules::Load(files_, ".").value();
  using Sets = std::map<std::string, std::set<std::string>>;  // By the kind of server and a way.
  Sets rows;
  Sets sources = {
      {"stan", {""}}, {"jetstream", {""}}, {"stan+cluster", {""}}, {"jetstream+cluster", {""}}};
  std::set<std::string> unused;
  for (const std::string& mark : MarksOfWays()) unused.insert(mark);
  const auto lines = suite_.LoadCiVariants("").value();
  for (const std::string& line : lines) {
    if (!NamesWayToRun(line)) continue;
    const std::vector<scenario::Scenario> variants = Derived(line);
    EXPECT_FALSE(variants.empty()) << line;
    for (const scenario::Scenario& variant : variants) {
      const auto loaded = scenario::LoadScenario(
          variant.id, variant.id, scenario::PrintScenario(variant), suite_.requirements());
      EXPECT_TRUE(loaded.ok()) << loaded.status().message();
      const bool is_jetstream = scenario::IsOfJetstream(variant);
      const std::string server = is_jetstream ? "jetstream" : "stan";
      const std::string mode = WayIn(variant.id, kModeMark);
      const std::string source = WayIn(variant.id, kKeyMark);
      const bool is_plain_cluster = variant.cluster && (is_jetstream || mode.empty());
      sources[server + (is_plain_cluster ? "+cluster" : mode)].insert(source);
      for (const std::string& way : {mode, source}) {
        unused.erase(way);
        if (variant.cluster || way.empty()) continue;
        rows[server + way].insert(
            rules.rows[rules.RowOfScenario(variant.id, variant.requirements)].name);
      }
    }
  }
  EXPECT_THAT(unused, testing::IsEmpty());
  for (const auto& [mode, met] : sources) {
    const bool is_jetstream = mode.starts_with("jetstream");
    std::set<std::string> all = {""};
    for (const auto& variant : Derived(is_jetstream ? "jetstream/keys/rotation+key.*"
                                                    : "crypto/wrong_key/nothing_is_deleted+key.*"))
      all.insert(MarksOf(variant.id));
    EXPECT_THAT(met, testing::IsSupersetOf(all)) << mode;
  }
  for (const auto& [way, met] : rows) {
    std::set<std::string> changes = {"payloads", "plaintext-store", "wrong-key"};
    if (!way.ends_with(".fips")) changes.insert("cipher-switch");
    if (way.starts_with("jetstream")) changes.insert("key-rotation");
    EXPECT_THAT(met, testing::IsSupersetOf(changes)) << way;
  }
}

TEST_F(WaysToRunTest, TheManualNamesEachWay) {
  std::ifstream page("docs/reference/ways-to-run.md");
  const std::string text(std::istreambuf_iterator<char>(page), {});
  for (const std::string& mark : MarksOfWays())
    EXPECT_THAT(text, testing::HasSubstr('`' + mark + '`'));
}

TEST_F(WaysToRunTest, TheRightKeyLosesToAWrongOneInTheVariable) {
  const auto starts = StartsOf("crypto/wrong_key/nothing_is_deleted+key.variable_over_file");
  ASSERT_EQ(starts.size(), 3U);
  EXPECT_EQ(starts[0].key_variable, "right");
  EXPECT_EQ(starts[0].key_option, "overridden");
  EXPECT_EQ(starts[1].key_variable, "wrong");
  EXPECT_EQ(starts[1].key_option, "right");
  EXPECT_EQ(starts[1].encryption_in, "file");
}

TEST_F(WaysToRunTest, ASourceLeavesAStartWithoutAKeyAlone) {
  const std::string history = "crypto/plaintext_store/detected_and_returned";
  EXPECT_EQ(StartsOf(history + "+key.file").at(0), scenario::Settings());
  EXPECT_EQ(StartsOf(history + "+mode.standby").at(0).standby, true);
}

TEST_F(WaysToRunTest, AWayThatDoesNotSuitAScenarioGivesNoVariant) {
  for (const char* id :
       {"jetstream/ciphers/aes_to_chacha+mode.fips", "jetstream/keys/rotation+mode.standby",
        "crypto/round_trip/aes_restart+mode.compacted", "cluster/snapshot/catch_up+mode.standby"})
    EXPECT_THAT(Derived(id), testing::IsEmpty()) << id;
}

TEST_F(WaysToRunTest, AMarkMustNameAWayAndASuiteThatHasIt) {
  for (const char* id : {"a/b+mode.*", "a/b+kill+mode.standby+key.file"})
    EXPECT_TRUE(HasValidMarks(id)) << id;
  for (const char* id : {"a/b+mode", "a/b+key", "a/b+mode.file", "a/b+key.file.2"})
    EXPECT_FALSE(HasValidMarks(id)) << id;
}

TEST_F(WaysToRunTest, ARandomWayNeedsOnlyWhatTheTargetOffers) {
  const scenario::Scenario history = suite_.Load({"crypto/round_trip/aes_restart"}).value().at(0);
  std::set<std::string> ids;
  Random random(1);
  for (int i = 0; i < 100; ++i) {
    EXPECT_EQ(InRandomWay(history, {}, random).needs, history.needs);
    ids.insert(MarksOf(InRandomWay(history, {scenario::kNeedsModes}, random).id));
  }
  EXPECT_THAT(ids, testing::IsSupersetOf({"+mode.standby", "+key.file"}));
  EXPECT_THAT(ids, testing::Contains(testing::MatchesRegex("[+]mode.*[+]key.*")));
}

}  // namespace
}  // namespace atrest::suite
