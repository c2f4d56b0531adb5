// Which failures a run tries again because the target was disturbed, and what it reports then.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/drivers/server/server_or_cluster.h"
#include "reference/env/fixed_env.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

struct PlannedAttempt {
  std::string publish_error;  // Empty if the publish succeeds.
  std::string disturbance;
};

// Forwards everything but a publish that is to fail.
class DisturbedDriver : public driver::ServerOrCluster {
 public:
  DisturbedDriver(std::unique_ptr<driver::Driver> target, PlannedAttempt plan)
      : ServerOrCluster(std::move(target), nullptr), plan_(std::move(plan)) {}

  std::string Disturbance() const override { return plan_.disturbance; }
  Seen Publish(const scenario::Publish& publish) override {
    if (plan_.publish_error.empty()) return ServerOrCluster::Publish(publish);
    return verdict::Observation{verdict::Published{0, plan_.publish_error}, {}};
  }

 private:
  const PlannedAttempt plan_;
};

class RetryTest : public testing::Test {
 protected:
  // Runs a scenario that publishes. Attempts beyond the planned ones succeed.
  verdict::Verdict RunWith(std::vector<PlannedAttempt> plans) {
    scenario::Scenario scenario;
    scenario.id = "test/id";
    scenario.requirements = {"D-01"};
    scenario.steps = {{"", scenario::Start{}}, {"", scenario::Publish{"foo", {"one payload"}}}};
    plans.insert(plans.begin(), PlannedAttempt());  // The run first probes the target.
    size_t made = 0;
    options_.make_driver =
        [&](const driver::DriverOptions& options) -> Result<std::unique_ptr<driver::Driver>> {
      const PlannedAttempt plan = made < plans.size() ? plans[made] : PlannedAttempt();
      ++made;
      return std::unique_ptr<driver::Driver>(
          std::make_unique<DisturbedDriver>(driver::MakeDriver("inproc", options).value(), plan));
    };
    env::PosixFileSystem files;
    env::FixedClock clock(0);
    const auto summary =
        runner::Run(Suite::Open(files, ".").value(), {scenario}, options_, {}, files, clock);
    attempts_ = made - 1;
    return summary.value().verdicts.front();
  }

  RunOptions options_;
  size_t attempts_ = 0;
};

TEST_F(RetryTest, AFailureAfterADisturbanceIsTriedAgainAndMentioned) {
  const verdict::Verdict verdict = RunWith({{"no leader", "an election"}});
  EXPECT_EQ(verdict.kind, verdict::Kind::kPass) << verdict.primary.message;
  EXPECT_THAT(verdict.trace.front(),
              testing::StartsWith("an earlier attempt was disturbed (an election): "));
}

TEST_F(RetryTest, TheSameFailureTwiceCounts) {
  EXPECT_EQ(RunWith({{"no leader", "an election"}, {"no leader", "an election"}}).kind,
            verdict::Kind::kFail);
  EXPECT_EQ(attempts_, 2U);
}

TEST_F(RetryTest, ThereAreAtMostThreeAttempts) {
  EXPECT_EQ(
      RunWith({{"one", "an election"}, {"two", "an election"}, {"three", "an election"}}).kind,
      verdict::Kind::kFail);
  EXPECT_EQ(attempts_, 3U);
}

TEST_F(RetryTest, AFailureWithoutADisturbanceCountsAtOnce) {
  EXPECT_EQ(RunWith({{"no leader", ""}}).kind, verdict::Kind::kFail);
  EXPECT_EQ(attempts_, 1U);
}

TEST_F(RetryTest, AKnownFailureIsNotTriedAgain) {
  options_.settle = [](verdict::Verdict& verdict) { verdict.primary.known = "it is on the list"; };
  EXPECT_EQ(RunWith({{"no leader", "an election"}}).kind, verdict::Kind::kFail);
  EXPECT_EQ(attempts_, 1U);
}

// Every start waits in vain for a leader.
class LeaderlessDriver : public driver::ServerOrCluster {
 public:
  LeaderlessDriver(std::unique_ptr<driver::Driver> target, size_t& waits)
      : ServerOrCluster(std::move(target), nullptr), waits_(waits) {}

  Status MakeNodes(const scenario::Cluster& /*cluster*/) override {
    has_nodes_ = true;
    return {};
  }
  bool FormedNoCluster() const override { return has_nodes_; }
  Seen Start(const scenario::Settings& settings, const Keys& keys) override {
    if (!has_nodes_) return ServerOrCluster::Start(settings, keys);
    ++waits_;
    return verdict::Observation{verdict::TimedOut{driver::kNoCluster}, {}};
  }

 private:
  size_t& waits_;
  bool has_nodes_ = false;
};

TEST_F(RetryTest, AClusterThatCannotFormIsWaitedForOnceAndAnnouncedAtOnce) {
  scenario::Scenario alone;
  alone.id = "test/alone";
  alone.requirements = {"D-01"};
  alone.steps = {{"", scenario::Start{}}};
  scenario::Scenario cluster = alone;
  cluster.cluster.emplace();
  size_t waits = 0;
  options_.make_driver =
      [&](const driver::DriverOptions& options) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(
        std::make_unique<LeaderlessDriver>(driver::MakeDriver("inproc", options).value(), waits));
  };
  std::vector<size_t> announced_after;
  const auto progress = [&](const verdict::Progress& now) {
    if (!now.news.empty()) announced_after.push_back(now.done);
  };
  env::PosixFileSystem files;
  env::FixedClock clock(0);
  const auto summary = runner::Run(Suite::Open(files, ".").value(), {cluster, cluster, alone},
                                   options_, {{}, {}, progress}, files, clock);
  EXPECT_EQ(waits, 1U);
  EXPECT_THAT(announced_after, testing::ElementsAre(1));
  const std::vector<verdict::Verdict>& verdicts = summary.value().verdicts;
  EXPECT_EQ(verdicts[1].kind, verdict::Kind::kTimeout);
  EXPECT_EQ(verdicts[1].primary.message, driver::kNoCluster);
  EXPECT_EQ(verdicts[2].kind, verdict::Kind::kPass) << verdicts[2].primary.message;
}

}  // namespace
}  // namespace atrest::runner
