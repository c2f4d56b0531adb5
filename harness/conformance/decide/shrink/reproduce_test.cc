#include "harness/conformance/decide/shrink/reproduce.h"

#include <gtest/gtest.h>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/sketch.h"
#include "reference/env/fixed_env.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::shrink {
namespace {

using scenario::Publish;
using scenario::Scenario;

driver::DriverFactory Make(const std::string& target) {
  return [target](const driver::DriverOptions& options) {
    return driver::MakeDriver(target, options);
  };
}

class ReproduceTest : public testing::Test {
 protected:
  ReproduceTest() : suite_(suite::Suite::Open(fixtures_, ".").value()) {}
  Bench On(const std::string& target) { return {suite_, fixtures_, Make(target), Make("inproc")}; }

  // Two runs with encryption.
  static Scenario Twice() {
    const scenario::Start start{scenario::Encrypted("mine")};
    Scenario scenario;
    scenario.id = "twice";
    scenario.title = "t";
    scenario.requirements = {"D-01"};
    scenario.needs = {"file"};
    scenario.keys = {{"mine", "a key of mine"}};
    scenario.steps =
        scenario::StepsOf({start, Publish{"x.y", {"first text of two"}}, scenario::Stop{}, start,
                           Publish{"x.y", {"second text of two"}}, scenario::Stop{}});
    return scenario;
  }

  env::PosixFileSystem fixtures_;
  suite::Suite suite_;
  env::MemFileSystem files_;
};

TEST_F(ReproduceTest, WritesAScenarioThatFailsAndTheStoreBeforeIt) {
  const Bench bench = On("canary:lazy-key");
  const auto failure = FailureOf(bench, Twice()).value();
  ASSERT_TRUE(failure);
  EXPECT_EQ(Show(*failure), "conformance: fail D-01 (disk)");
  const auto minimum =
      Reproduce(bench, Twice(), *failure, {}, files_, {"/found.json", "/found.store-before"});
  ASSERT_TRUE(minimum.ok()) << minimum.status().message();
  EXPECT_TRUE(minimum.value().complete);

  const auto text = env::ReadWhole(files_, "/found.json", 1u << 20).value();
  const auto loaded =
      scenario::LoadScenario("found.json", "found", AsText(text), suite_.requirements());
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(FailureOf(bench, loaded.value()).value(), failure);
  EXPECT_FALSE(FailureOf(On("inproc"), loaded.value()).value());
  // Before the second publish the channel has one message, and it is not the failing one.
  const auto log = env::ReadWhole(files_, "/found.store-before/foo/msgs.1.dat", 1u << 20);
  ASSERT_TRUE(log.ok()) << log.status().message();
  EXPECT_EQ(AsText(log.value()).find("message no. 2"), std::string::npos);
}

TEST_F(ReproduceTest, ATargetThatPassesLeavesNothing) {
  const Fingerprint failure{verdict::Suite::kConformance, "fail", verdict::Oracle::kDisk, "D-01",
                            ""};
  const auto minimum =
      Reproduce(On("inproc"), Twice(), failure, {}, files_, {"/found.json", "/before"});
  ASSERT_TRUE(minimum.ok());
  EXPECT_FALSE(minimum.value().reproduced);
  EXPECT_FALSE(files_.Exists("/found.json"));
}

TEST_F(ReproduceTest, TheSnapshotHasTheNameOfItsScenario) {
  EXPECT_EQ(StoreBeforeOf("out/found.json"), "out/found.store-before");
  EXPECT_EQ(StoreBeforeOf("found"), "found.store-before");
}

// A failure that needs three nodes keeps them, and what it does not need goes.
TEST_F(ReproduceTest, OfACluster) {
  Scenario scenario = suite_.Load({"cluster/nodes/keys/own"}).value().front();
  for (scenario::Expectation& expected : scenario.expectations) {
    if (expected.step == "disk-b") expected.entries.front().opened_by = {"key-a"};
  }
  Bench bench = On("sim");
  bench.make_reference = nullptr;
  const auto failure = FailureOf(bench, scenario).value();
  ASSERT_TRUE(failure);
  const auto minimum =
      Reproduce(bench, scenario, *failure, {}, files_, {"/found.json", "/found.store-before"});
  ASSERT_TRUE(minimum.ok()) << minimum.status().message();
  EXPECT_TRUE(minimum.value().reproduced);
  EXPECT_LT(minimum.value().scenario.steps.size(), 6u);
  EXPECT_EQ(minimum.value().scenario.expectations.size(), 1u);
  EXPECT_EQ(FailureOf(bench, minimum.value().scenario).value(), failure);
}

TEST_F(ReproduceTest, OnlyTheFirstReproductionMayOutlastTheTimeLimit) {
  const Bench bench = On("canary:lazy-key");
  const Fingerprint failure = FailureOf(bench, Twice()).value().value();
  env::FixedClock clock(0);
  const auto run = RunFor(bench, failure, Twice(), {.time_ms = 1, .clock = &clock});
  clock.Advance(1'000'000'000);
  EXPECT_TRUE(run(Twice()));
  EXPECT_FALSE(run(Twice()));
}

}  // namespace
}  // namespace atrest::shrink
