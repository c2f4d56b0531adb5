// Whatever generated scenario shows a planted defect, what is left of it is the same.
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <tuple>

#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::shrink {
namespace {

constexpr size_t kQuickSeeds = 4;
constexpr size_t kLongSeeds = 20;
constexpr uint64_t kSeedMax = 3000;
constexpr size_t kExecutionsMax = 150;

struct Planted {
  verdict::Suite suite;
  const char* target;
  verdict::Oracle oracle;
  const char* requirement;
  const char* about;
  size_t generated;  // steps that a scenario begins with
  const char* left;  // the steps of its minimum, as they are printed
};

void PrintTo(const Planted& planted, std::ostream* out) { *out << planted.target; }

// The second parameter is the number of failing scenarios that are minimised.
class PlantedTest : public testing::TestWithParam<std::tuple<Planted, size_t>> {
 protected:
  PlantedTest() : suite_(suite::Suite::Open(files_, ".").value()) {}

  static const Planted& planted() { return std::get<Planted>(GetParam()); }
  static driver::DriverFactory Make(const char* target) {
    return [target](const driver::DriverOptions& options) {
      return driver::MakeDriver(target, options);
    };
  }
  Bench bench() const { return {suite_, files_, Make(planted().target), Make("inproc")}; }

  static scenario::Scenario Generated(uint64_t seed) {
    scenario::Scenario scenario =
        generate::Generate(generate::PairProperty(), seed,
                           {planted().generated, {"file", "memory", "kill", "format:stan-file-1"}});
    scenario.id = "planted";
    scenario.title = "Generated";
    return scenario;
  }

  Fingerprint failure() const {
    return {planted().suite, "fail", planted().oracle, planted().requirement, planted().about};
  }

  mutable env::PosixFileSystem files_;
  suite::Suite suite_;
};

// The steps of a printed scenario, on one line.
std::string StepsIn(const std::string& printed) {
  const auto steps = nlohmann::ordered_json::parse(printed)["steps"];
  std::string text;
  for (const auto& step : steps) text += step.dump() + "\n";
  return text;
}

TEST_P(PlantedTest, IsTheSameFromEverySeed) {
  std::map<std::string, std::string> minima;  // printed -> the seeds that it came from
  const size_t wanted = std::get<size_t>(GetParam());
  size_t minimised = 0;
  for (uint64_t seed = 1; seed <= kSeedMax && minimised < wanted; ++seed) {
    const scenario::Scenario generated = Generated(seed);
    const shrink::Run run = RunFor(bench(), failure(), generated);
    if (!run(generated)) continue;
    ++minimised;
    const Minimum minimum = Minimise(generated, failure(), run, {}, nullptr);
    EXPECT_TRUE(minimum.complete) << "seed " << seed;
    EXPECT_LE(minimum.executions, kExecutionsMax) << "seed " << seed;
    EXPECT_EQ(minimum.step + 1, minimum.scenario.steps.size());
    minima[scenario::PrintScenario(minimum.scenario)] += " " + std::to_string(seed);
  }
  EXPECT_EQ(minimised, wanted);
  for (const auto& [printed, seeds] : minima)
    EXPECT_EQ(StepsIn(printed), planted().left) << "of seeds" << seeds;
  EXPECT_EQ(minima.size(), 1u);
}

constexpr char kLazyKey[] = R"({"start":{}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 2"]}}
)";
constexpr char kCipherSwitch[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{"encrypt":true,"cipher":"CHACHA","key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 2"]}}
)";
constexpr char kKillClear[] = R"({"start":{}}
{"publish":{"channel":"foo","payloads":["message no. 1","message no. 2"]}}
{"kill":{}}
{"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 3"]}}
)";
constexpr char kReadLeak[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"read":{"channel":"foo","from":"first"}}
{"stop":{}}
)";
constexpr char kWrongKeyLoss[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{"encrypt":true,"key":"other"}}
{"stop":{}}
{"start":{"encrypt":true,"key":"K"}}
{"read":{"channel":"foo","from":"first"}}
)";

constexpr auto kConformance = verdict::Suite::kConformance;
constexpr auto kHardening = verdict::Suite::kHardening;
// What the reference, as the real server, does by itself.
constexpr char kOff[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{}}
{"read":{"channel":"foo","from":"first"}}
)";
constexpr char kDowngrade[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{}}
{"publish":{"channel":"foo","payloads":["message no. 2"]}}
)";
constexpr char kMixedKeys[] = R"({"start":{"encrypt":true,"key":"K"}}
{"publish":{"channel":"foo","payloads":["message no. 1"]}}
{"stop":{}}
{"start":{"encrypt":true,"key":"other"}}
{"publish":{"channel":"foo","payloads":["message no. 2"]}}
)";

constexpr Planted kPlanted[] = {
    {kHardening, "inproc", verdict::Oracle::kIdeal, "H-off-noticed", "", 20, kOff},
    {kHardening, "inproc", verdict::Oracle::kIdeal, "H-downgrade", "", 20, kDowngrade},
    {kHardening, "inproc", verdict::Oracle::kIdeal, "H-mixed-keys", "", 20, kMixedKeys},
    {kHardening, "inproc", verdict::Oracle::kIdeal, "H-wrong-key-noticed", "", 20, kMixedKeys},
    {kConformance, "canary:lazy-key", verdict::Oracle::kDisk, "D-01", "", 20, kLazyKey},
    {kConformance, "canary:cipher-switch", verdict::Oracle::kDisk, "D-08", "", 20, kCipherSwitch},
    {kConformance, "canary:kill-clear", verdict::Oracle::kDisk, "D-01", "", 20, kKillClear},
    {kConformance, "canary:read-leak", verdict::Oracle::kDisk, "D-01", "", 20, kReadLeak},
    {kConformance, "canary:wrong-key-loss", verdict::Oracle::kModel, "", "must be delivered", 40,
     kWrongKeyLoss}};

INSTANTIATE_TEST_SUITE_P(Quick, PlantedTest,
                         testing::Combine(testing::ValuesIn(kPlanted),
                                          testing::Values(kQuickSeeds)));
INSTANTIATE_TEST_SUITE_P(Long, PlantedTest,
                         testing::Combine(testing::ValuesIn(kPlanted),
                                          testing::Values(kLongSeeds)));

}  // namespace
}  // namespace atrest::shrink
