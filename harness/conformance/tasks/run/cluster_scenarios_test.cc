// The scenarios of clusters on the simulator's nodes, each with its expectations turned against it
// too.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/sketch.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

using testing::HasSubstr;
using verdict::Kind;

class ClusterScenariosTest : public testing::Test {
 protected:
  std::vector<scenario::Scenario> All() {
    auto all = suite_.Load({"cluster/nodes"});
    EXPECT_TRUE(all.ok()) << all.status().message();
    return all.ok() ? std::move(all).value() : std::vector<scenario::Scenario>();
  }
  scenario::Scenario One(const std::string& id) { return suite_.Load({id}).value().at(0); }
  verdict::Verdict On(const std::string& target, const scenario::Scenario& scenario,
                      uint64_t seed = 1) {
    driver::DriverOptions options;
    options.seed = seed;
    const auto driver = driver::MakeDriver(target, options).value();
    return Execute(scenario, *driver, suite_, files_);
  }

  env::PosixFileSystem files_;
  Suite suite_ = Suite::Open(files_, ".").value();
};

// One expectation after the other in the place of one that holds: each has another member, or
// another item of a list, turned against what is so.
class Turned {
 public:
  explicit Turned(const scenario::Expectation& holds) : holds_(holds) {
    OfStarts();
    OfClients();
    OfDisks();
  }
  std::vector<scenario::Expectation> all;

 private:
  template <typename Change>
  void Add(Change change) {
    all.push_back(holds_);
    change(all.back());
  }
  void OfStarts() {
    // The end of a refusal may be a library's details, which are allowed to differ.
    if (holds_.refusal) Add([](auto& e) { e.refusal->insert(0, "more and "); });
    if (holds_.exit_code) Add([](auto& e) { e.exit_code = 3 - *e.exit_code; });
    if (holds_.started) Add([](auto& e) { e.started = !*e.started; });
    if (holds_.may_refuse) Add([](auto& e) { e.started = true; });
    if (holds_.errors) Add([](auto& e) { e.errors->push_back("never logged"); });
    if (holds_.warnings) Add([](auto& e) { e.warnings->push_back("never logged"); });
  }
  void OfClients() {
    if (holds_.published) Add([](auto& e) { e.published = !*e.published; });
    // It has no opposite, so this shows only that its step is reached and judged.
    if (holds_.tampering_detected) Add([](auto& e) { e.answer = "never answered"; });
    if (holds_.receives)
      Add([](auto& e) { e.receives->push_back({99, std::string("never published"), {}}); });
    if (holds_.receives && !holds_.receives->empty()) Add([](auto& e) { e.receives->pop_back(); });
  }
  void OfDisks() {
    for (size_t i = 0; i < holds_.entries.size(); ++i)
      Add([i](auto& e) { e.entries[i].is_there = !e.entries[i].is_there; });
    for (size_t i = 0; i < holds_.entries.size(); ++i) {
      if (holds_.entries[i].opened_by)
        Add([i](auto& e) { e.entries[i].opened_by->push_back("no key"); });
    }
    for (size_t i = 0; i < holds_.messages.size(); ++i)
      Add([i](auto& e) { e.messages[i].cipher = "no cipher"; });
    for (const auto& [text, found] : holds_.texts)
      Add([&text = text](auto& e) { e.texts[text] = !e.texts[text]; });
    for (const auto& [path, size] : holds_.sizes)
      Add([&path = path](auto& e) { e.sizes[path] = 12345; });
    if (holds_.snapshots) Add([](auto& e) { ++*e.snapshots; });
    if (holds_.configurations) Add([](auto& e) { ++*e.configurations; });
    if (holds_.nonces_unique) Add([](auto& e) { e.nonces_unique = !*e.nonces_unique; });
  }

  const scenario::Expectation& holds_;
};

struct SweepExtent {
  uint64_t seeds;
  size_t turned_every;  // Of the turned expectations, every n-th one is tried.
};

class ClusterSweepTest : public ClusterScenariosTest,
                         public testing::WithParamInterface<SweepExtent> {};

INSTANTIATE_TEST_SUITE_P(Quick, ClusterSweepTest, testing::Values(SweepExtent{2, 7}));
INSTANTIATE_TEST_SUITE_P(Long, ClusterSweepTest, testing::Values(SweepExtent{8, 1}));

TEST_P(ClusterSweepTest, EachPassesOnTheSimulator) {
  const auto all = All();
  EXPECT_GE(all.size(), 90u);
  // What is expected does not depend on who is elected first, nor on when snapshots are taken.
  for (const scenario::Scenario& scenario : all) {
    if (scenario::HasOverlapStep(scenario)) continue;  // It needs a cluster of processes.
    for (uint64_t seed = 1; seed <= GetParam().seeds; ++seed) {
      const verdict::Verdict verdict = On("sim", scenario, seed);
      EXPECT_EQ(verdict.kind, Kind::kPass)
          << scenario.id << " " << seed << ": " << verdict.primary.message;
    }
  }
}

TEST_P(ClusterSweepTest, NoExpectationHoldsWhenItIsTurned) {
  size_t count = 0;
  for (const scenario::Scenario& scenario : All()) {
    for (size_t i = 0; i < scenario.expectations.size(); ++i) {
      const Turned turned(scenario.expectations[i]);
      EXPECT_FALSE(turned.all.empty()) << scenario.id << " " << i;
      for (const scenario::Expectation& wrong : turned.all) {
        if (count++ % GetParam().turned_every != 0) continue;
        scenario::Scenario other = scenario;
        other.expectations[i] = wrong;
        const verdict::Verdict verdict = On("sim", other);
        EXPECT_EQ(verdict.kind, Kind::kFail) << scenario.id << " " << i;
        EXPECT_THAT(verdict.primary.message, HasSubstr("\"" + wrong.step + "\"")) << scenario.id;
      }
    }
  }
}

TEST_F(ClusterScenariosTest, TheNodeThatFailsIsNamed) {
  scenario::Scenario scenario = One("cluster/nodes/keys/own");
  for (scenario::Expectation& expected : scenario.expectations) {
    if (expected.step == "disk-b") expected.entries.front().opened_by = {"key-a"};
  }
  EXPECT_EQ(On("sim", scenario).primary.message,
            "node b: step \"disk-b\": the Raft log and foo:1: opened by key-a is expected, but it "
            "is key-b");
}

TEST_F(ClusterScenariosTest, AnEntryUnderAnotherKeyIsNotCalledMissing) {
  scenario::Scenario scenario = One("cluster/nodes/keys/own");
  for (scenario::Step& step : scenario.steps) {
    if (step.label == "disk-b") std::get<scenario::Inspect>(step.action).keys = {"key-a"};
  }
  for (scenario::Expectation& expected : scenario.expectations) {
    if (expected.step == "disk-b") expected.messages.clear();
  }
  EXPECT_EQ(On("sim", scenario).primary.message,
            "node b: step \"disk-b\": the Raft log and foo:1: no readable entry holds the message, "
            "and some entries are encrypted under another key than the scenario's, or damaged");
}

TEST_F(ClusterScenariosTest, ARefusalThatNothingSpeaksOfFails) {
  scenario::Scenario scenario = One("cluster/nodes/wrong_key/chacha");
  scenario.steps.push_back({"then", scenario::Start{}, "b"});
  scenario.expectations.front().step = "then";
  scenario.expectations.front().refusal.reset();
  scenario.expectations.front().exit_code.reset();
  scenario.expectations.front().started = true;
  const verdict::Verdict verdict = On("sim", scenario);
  EXPECT_EQ(verdict.kind, Kind::kFail);
  EXPECT_THAT(verdict.primary.message, HasSubstr("node c: a start is expected, but it refused"));
}

// Three nodes that are treated alike are one server to every oracle, also when another one leads.
TEST_F(ClusterScenariosTest, AsAWholeItIsJudgedByTheModel) {
  scenario::Scenario scenario = One("cluster/nodes/keys/same");
  const scenario::Settings settings = scenario::Encrypted("right");
  scenario.keys = {{"right", "a long and winding key"}};
  scenario.suite = verdict::Suite::kConformance;
  scenario.requirements = {"D-01"};
  scenario.expectations.clear();
  scenario.steps = {
      {"", scenario::Start{settings}}, {"", scenario::Publish{"foo", {"a payload of the cluster"}}},
      {"", scenario::Elect{}, "b"},    {"", scenario::Read{"foo"}},
      {"", scenario::Kill{}},          {"", scenario::Start{settings}},
      {"", scenario::Read{"foo"}},     {"", scenario::Stop{}}};
  const verdict::Verdict verdict = On("sim", scenario);
  EXPECT_EQ(verdict.kind, Kind::kPass) << verdict.primary.message;
  EXPECT_EQ(verdict.trace.size(), scenario.steps.size());
  EXPECT_THAT(verdict.trace[6], HasSubstr("1 \"a payload of the cluster\""));
}

TEST_F(ClusterScenariosTest, TwoRunsAreTheSame) {
  const scenario::Scenario scenario = One("cluster/nodes/keys/own");
  const verdict::Verdict first = On("sim", scenario);
  const verdict::Verdict second = On("sim", scenario);
  EXPECT_EQ(first.trace, second.trace);
  EXPECT_EQ(first.log, second.log);
}

TEST_F(ClusterScenariosTest, OthersSkipThemWithTheReason) {
  const verdict::Verdict verdict = On("inproc", One("cluster/nodes/keys/own"));
  EXPECT_EQ(verdict.kind, Kind::kSkipped);
  EXPECT_EQ(verdict.primary.message, "the target lacks the capability \"nodes\"");
}

TEST_F(ClusterScenariosTest, WhatANodeIsInNoStateForIsNoVerdictOnIt) {
  scenario::Scenario scenario = One("cluster/nodes/keys/same");
  scenario.steps.push_back({"", scenario::Start{}, "a"});
  const verdict::Verdict verdict = On("sim", scenario);
  EXPECT_EQ(verdict.kind, Kind::kHarnessError);
  EXPECT_EQ(verdict.primary.message, "node a runs already");
}

}  // namespace
}  // namespace atrest::runner
