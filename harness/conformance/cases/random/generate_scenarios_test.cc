#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/conformance/cases/random/properties.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"

namespace atrest::generate {
namespace {

const std::set<std::string> kAll = {"file",      "memory",        "kill",    "format:stan-file-1",
                                    "client",    "raw",           "program", "clock",
                                    "interrupt", "explicit_empty"};

// A server that can be a cluster, too.
const std::set<std::string> kOfEither = [] {
  std::set<std::string> either = kAll;
  either.insert("nodes");
  return either;
}();
const std::set<std::string> kOfNodes = {"nodes", "kill", "client", "clock", "format:stan-file-1"};

std::string Contents(const std::string& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

scenario::Requirements Register() {
  const std::string path = "scenarios/requirements.json";
  auto parsed = scenario::Requirements::Parse(path, Contents(path));
  EXPECT_TRUE(parsed.ok()) << parsed.status().message();
  return parsed.ok() ? std::move(parsed).value() : scenario::Requirements();
}

TEST(PropertiesTest, EachHasAnIdASentenceAndRequirementsOfItsSuite) {
  const scenario::Requirements known = Register();
  std::set<std::string> ids;
  for (const Property& property : Properties()) {
    EXPECT_TRUE(std::string(property.id).starts_with("property/")) << property.id;
    EXPECT_TRUE(ids.insert(property.id).second) << property.id;
    EXPECT_FALSE(std::string(property.sentence).empty());
    EXPECT_FALSE(property.requirements.empty()) << property.id;
    for (const std::string& id : property.requirements) {
      const scenario::Requirement* requirement = known.Find(id);
      ASSERT_NE(requirement, nullptr) << id;
      EXPECT_EQ(requirement->suite, property.suite) << id;
    }
  }
  EXPECT_GE(ids.size(), 40u);
}

TEST(PropertiesTest, TheTableHasThemAll) {
  const std::string text = PropertiesText();
  for (const Property& property : Properties()) {
    EXPECT_NE(text.find("| `" + std::string(property.id) + "` | " + std::string(property.sentence)),
              std::string::npos);
  }
}

// 2,000 seeds over all properties, each printed and loaded again, for a server, nodes and either.
TEST(GenerateScenariosTest, TheLoaderAcceptsWhatIsGenerated) {
  const scenario::Requirements known = Register();
  constexpr uint64_t kSeeds = 2000;
  const auto& properties = Properties();
  size_t clusters = 0;
  for (uint64_t seed = 0; seed < 3 * kSeeds; ++seed) {
    const auto& capabilities = seed < kSeeds ? kAll : seed < 2 * kSeeds ? kOfNodes : kOfEither;
    const Property& property = properties[seed % properties.size()];
    if (!IsFor(property, capabilities)) continue;
    const scenario::Scenario made = Generate(property, seed, {20, capabilities});
    const std::string json = scenario::PrintScenario(made);
    const auto loaded = scenario::LoadScenario("generated", made.id, json, known);
    ASSERT_TRUE(loaded.ok()) << property.id << " seed " << seed << ": " << loaded.status().message()
                             << '\n'
                             << json;
    EXPECT_EQ(scenario::PrintScenario(loaded.value()), json);
    if (made.cluster) ++clusters;
  }
  EXPECT_GT(clusters, kSeeds / 8);
}

TEST(GenerateScenariosTest, JetstreamIsAskedForWhatItHasAndNoOtherServerIs) {
  const scenario::Requirements known = Register();
  const std::set<std::string> capabilities = {"file",    "kill",  "jetstream",
                                              "program", "nodes", "older_server"};
  size_t made_count = 0;
  for (const Property& property : Properties()) {
    if (property.variants != Property::Variants::kNone) continue;
    const bool is_of_jetstream = std::string(property.id).starts_with("property/jetstream") ||
                                 std::string(property.id).starts_with("property/rows/jetstream/");
    EXPECT_EQ(IsFor(property, capabilities), is_of_jetstream) << property.id;
    EXPECT_FALSE(is_of_jetstream && IsFor(property, kAll));
    for (uint64_t seed = 0; is_of_jetstream && property.tell != nullptr && seed < 50; ++seed) {
      const scenario::Scenario made = Generate(property, seed, {20, capabilities});
      const std::string json = scenario::PrintScenario(made);
      const auto loaded = scenario::LoadScenario("generated", made.id, json, known);
      ASSERT_TRUE(loaded.ok()) << seed << ": " << loaded.status().message() << '\n' << json;
      EXPECT_EQ(made.cluster.has_value(), made.id.find("/cluster/") != std::string::npos);
      ++made_count;
    }
  }
  EXPECT_EQ(made_count, 500u);
}

TEST(GenerateScenariosTest, ATargetIsAskedForNothingThatItLacks) {
  const std::set<std::string> few = {"file"};
  for (const Property& property : Properties()) {
    if (!IsFor(property, few)) continue;
    for (uint64_t seed = 0; seed < 50; ++seed) {
      const scenario::Scenario made = Generate(property, seed, {20, few});
      EXPECT_EQ(made.needs, std::vector<std::string>{"file"}) << property.id << " seed " << seed;
    }
  }
}

TEST(GenerateScenariosTest, StepsAreAboutAsManyAsAskedFor) {
  for (const Property& property : Properties()) {
    if (!IsFor(property, kAll)) continue;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      const size_t steps = Generate(property, seed, {20, kAll}).steps.size();
      EXPECT_GE(steps, 20u) << property.id;
      EXPECT_LE(steps, 40u) << property.id;
    }
  }
}

RC_GTEST_PROP(GenerateScenariosProperty, ASeedIsAScenario, (uint64_t seed)) {
  const auto& properties = Properties();
  const Property& property = properties[seed % properties.size()];
  const GenerateOptions options{10 + seed % 20, kAll, {.steps = 10}};
  RC_ASSERT(scenario::PrintScenario(Generate(property, seed, options)) ==
            scenario::PrintScenario(Generate(property, seed, options)));
}

// A pinned value: the same seed is the same scenario on every machine and compiler.
TEST(GenerateScenariosTest, ASeedIsTheSameScenarioEverywhere) {
  uint64_t hash = 14695981039346656037u;
  for (const Property& property : Properties()) {
    if (!IsFor(property, kAll) || property.variants != Property::Variants::kNone) continue;
    for (const char c : scenario::PrintScenario(Generate(property, 42, {20, kAll})))
      hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211u;
  }
  EXPECT_EQ(hash, 16051487221281609130u);
}

}  // namespace
}  // namespace atrest::generate
