// The step "await" on nodes that catch up with their leader and fall behind again.
#include "harness/drivers/server/cluster_driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "reference/env/mem_file_system.h"

namespace atrest::driver {
namespace {

// Node a leads. Node b has all of its entries only at one look, which is counted from 1.
class LaggingCluster : public ClusterDriver {
 public:
  static constexpr int kLooksMax = 3;

  explicit LaggingCluster(int caught_up_at)
      : ClusterDriver(Duration(0), Duration(0)), caught_up_at_(caught_up_at) {}

  // Returns the timeout of each node, or "" for a node that did not time out.
  std::vector<std::string> TimeoutsOfAwait() {
    const auto seen = ActOn({"a", "b"}, scenario::Await{.ms = 5}, {});
    if (!seen.ok()) return {seen.status().message()};
    std::vector<std::string> timeouts;
    for (const verdict::Observation& each : seen.value()) {
      const auto* const late = std::get_if<verdict::TimedOut>(&each.outcome);
      timeouts.push_back(late == nullptr ? "" : late->why);
    }
    return timeouts;
  }

 private:
  using Answer = Result<verdict::Observation>;

  bool Leads(size_t node) override { return node == 0; }
  bool HasAllOf(size_t leader, size_t node) override {
    return node == leader || ++looks_ == caught_up_at_;
  }
  bool Await(Duration, const std::function<bool()>& done) override {
    for (int look = 0; look < kLooksMax; ++look) {
      if (done()) return true;
    }
    return false;
  }

  size_t size() const override { return 2; }
  bool IsUp(size_t) override { return true; }
  bool HasCrashed() override { return false; }
  verdict::Observation Seen(verdict::Outcome outcome) override { return {std::move(outcome), {}}; }
  verdict::Observation SeenOf(size_t, verdict::Outcome outcome) override {
    return Seen(std::move(outcome));
  }

  // An await needs none of these.
  TargetInfo Info() const override { return {}; }
  Answer Publish(const scenario::Publish&) override { return Seen(verdict::Done{}); }
  Answer Read(const scenario::Read&) override { return Seen(verdict::Done{}); }
  Answer Wait(const scenario::Wait&) override { return Seen(verdict::Done{}); }
  env::FileSystem& files() override { return files_; }
  Status Make(const scenario::Cluster&) override { return {}; }
  std::string root() const override { return ""; }
  Status Begin(const Numbers&, const scenario::Settings&,
               const std::map<std::string, std::string>&) override {
    return {};
  }
  Status BeginAgain(size_t) override { return {}; }
  Status End(size_t, const scenario::Kill*) override { return {}; }
  verdict::Outcome StartOf(size_t) override { return verdict::Done{}; }

  const int caught_up_at_;
  int looks_ = 0;
  env::MemFileSystem files_;
};

TEST(ClusterAwaitTest, ANodeThatCaughtUpMayFallBehindAgain) {
  EXPECT_THAT(LaggingCluster(2).TimeoutsOfAwait(), ::testing::ElementsAre("", ""));
}

TEST(ClusterAwaitTest, OnlyTheNodeThatNeverCaughtUpTimesOut) {
  EXPECT_THAT(LaggingCluster(0).TimeoutsOfAwait(),
              ::testing::ElementsAre("", "it has not applied what the leader has after 5 ms"));
}

}  // namespace
}  // namespace atrest::driver
