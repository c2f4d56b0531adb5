#include "harness/conformance/tasks/capture/expectation_recorder.h"

#include <gtest/gtest.h>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::capture {
namespace {

using scenario::Scenario;
using verdict::Kind;

class RecordTest : public testing::Test {
 protected:
  RecordTest() : suite_(suite::Suite::Open(files_, ".").value()) {}

  Result<Scenario> Recorded(const Scenario& scenario, const std::string& target = "inproc") {
    const auto make = [&](const driver::DriverOptions& options) {
      return driver::MakeDriver(target, options);
    };
    return Record(scenario, make, suite_, files_);
  }
  Result<Scenario> Loaded(const std::string& printed) {
    return scenario::LoadScenario("printed", "id", printed, suite_.requirements());
  }
  verdict::Verdict Executed(const Scenario& scenario, const std::string& target) {
    driver::DriverOptions options;
    options.seed = 77;
    const auto driver = driver::MakeDriver(target, options).value();
    return runner::Execute(scenario, *driver, suite_, files_);
  }
  static Scenario Simple() {
    scenario::Settings settings;
    settings.encrypt = true;
    settings.key_variable = "K";
    Scenario scenario;
    scenario.title = "t";
    scenario.suite = verdict::Suite::kHardening;
    scenario.level = verdict::Level::kShould;
    scenario.requirements = {"H-forge"};
    scenario.needs = {"file"};
    scenario.keys = {{"K", "a key"}};
    scenario.steps = {
        {"", scenario::Start{settings}}, {"", scenario::Publish{"foo", {"one", "two"}}},
        {"", scenario::Read{"foo"}},     {"", scenario::Stop{}},
        {"", scenario::Start{}},         {"", scenario::Read{"foo"}}};
    return scenario;
  }

  env::PosixFileSystem files_;
  suite::Suite suite_;
};

TEST_F(RecordTest, WhatIsShownIsExpected) {
  const auto recorded = Recorded(Simple());
  ASSERT_TRUE(recorded.ok()) << recorded.status().message();
  const auto& expectations = recorded.value().expectations;
  ASSERT_EQ(expectations.size(), 5u);
  EXPECT_EQ(expectations[0].started, true);
  EXPECT_EQ(expectations[0].errors, std::vector<std::string>());
  EXPECT_EQ(expectations[1].published, true);
  ASSERT_TRUE(expectations[2].receives);
  EXPECT_EQ(std::get<std::string>((*expectations[2].receives)[1].payload), "two");
  // With encryption off sealed bytes are delivered, which differ from run to run.
  ASSERT_TRUE(expectations[4].receives);
  EXPECT_EQ(std::get<scenario::SealedPayload>((*expectations[4].receives)[0].payload).size, 3u);
}

TEST_F(RecordTest, ATargetThatDoesOtherwiseFails) {
  const Scenario recorded = Recorded(Simple()).value();
  EXPECT_EQ(Executed(recorded, "inproc").kind, Kind::kPass);
  EXPECT_EQ(Executed(recorded, "canary:plain").kind, Kind::kFail);
  EXPECT_EQ(Executed(recorded, "canary:nothing").kind, Kind::kFail);
}

TEST_F(RecordTest, OnlyWhatIsLabelledIsAskedFor) {
  Scenario scenario = Simple();
  scenario.steps[2].label = "all";
  const auto recorded = Recorded(scenario);
  ASSERT_TRUE(recorded.ok());
  ASSERT_EQ(recorded.value().expectations.size(), 1u);
  EXPECT_EQ(recorded.value().expectations[0].step, "all");
}

TEST_F(RecordTest, ARefusalEndsTheScenario) {
  Scenario scenario = Simple();
  std::get<scenario::Start>(scenario.steps[4].action).settings.cluster_id = "another";
  const auto recorded = Recorded(scenario);
  ASSERT_TRUE(recorded.ok());
  EXPECT_EQ(recorded.value().steps.size(), 5u);
  EXPECT_EQ(recorded.value().expectations.back().refusal,
            "cluster ID \"another\" does not match recovered value of \"test-cluster\"");
}

TEST_F(RecordTest, WhatTheTargetCannotDoIsSaid) {
  Scenario scenario = Simple();
  scenario.needs = {"raw"};
  EXPECT_FALSE(Recorded(scenario).ok());
}

// Every scenario of FOLDERS, without its expectations: recorded, written, read and run again.
class RecordAllTest : public RecordTest {
 protected:
  size_t RecordAll(const std::string& target, const std::vector<std::string>& folders) {
    size_t recorded = 0;
    for (const Scenario& scenario : suite_.Load(folders).value()) {
      const std::string once = scenario::PrintScenario(scenario);
      const auto same = Loaded(once);
      EXPECT_TRUE(same.ok()) << scenario.id << ": " << same.status().message();
      if (!same.ok()) continue;
      EXPECT_EQ(scenario::PrintScenario(same.value()), once) << scenario.id;

      Scenario bare = scenario;
      bare.expectations.clear();
      const auto with = Recorded(bare, target);
      if (!with.ok()) continue;
      ++recorded;
      ExpectToPass(scenario, with.value(), target);
    }
    return recorded;
  }

 private:
  void ExpectToPass(const Scenario& scenario, const Scenario& recorded, const std::string& target) {
    const auto loaded = Loaded(scenario::PrintScenario(recorded));
    ASSERT_TRUE(loaded.ok()) << scenario.id << ": " << loaded.status().message();
    const auto verdict = Executed(loaded.value(), target);
    // What the disk shows is found whatever is expected.
    if (verdict.primary.oracle == verdict::Oracle::kDisk &&
        Executed(scenario, target).primary.oracle == verdict::Oracle::kDisk)
      return;
    EXPECT_TRUE(verdict.kind == Kind::kPass || verdict.kind == Kind::kRejectedAsExpected)
        << scenario.id << ": " << verdict::NameOf(verdict.kind) << ": " << verdict.primary.message;
  }
};

TEST_F(RecordAllTest, OnAServer) { EXPECT_GE(RecordAll("inproc", {}), 180u); }

TEST_F(RecordAllTest, OnNodes) { EXPECT_GE(RecordAll("sim", {"cluster/nodes"}), 90u); }

TEST_F(RecordTest, StepsOfNodesStay) {
  const Scenario scenario = suite_.Load({"cluster/nodes/keys/own"}).value().front();
  const Scenario recorded = Recorded(scenario, "sim").value();
  ASSERT_EQ(recorded.steps.size(), scenario.steps.size());
  EXPECT_EQ(recorded.steps[5].node, "a");
  ASSERT_EQ(recorded.expectations.size(), scenario.expectations.size());
  EXPECT_EQ(recorded.expectations.back().entries.size(), 3u);
  EXPECT_EQ(recorded.expectations.back().entries[0].opened_by, std::vector<std::string>{"key-c"});
}

}  // namespace
}  // namespace atrest::capture
