#include "harness/conformance/execute/calibrate.h"

#include <gtest/gtest.h>

#include "harness/conformance/execute/targets/inproc/nothing_driver.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;

class ManualClock : public env::Clock {
 public:
  int64_t NowNs() override { return now_ns; }
  int64_t now_ns = 0;
};

// Each start takes START_MS.
class SlowDriver : public driver::NothingDriver {
 public:
  SlowDriver(ManualClock& clock, int64_t start_ms, bool starts = true)
      : NothingDriver(std::make_unique<env::MemFileSystem>(), "/store"),
        clock_(clock),
        start_ms_(start_ms),
        starts_(starts) {}
  Result<verdict::Observation> Start(const scenario::Settings&,
                                     const std::map<std::string, std::string>&) override {
    clock_.now_ns += start_ms_ * kNsPerMs;
    return verdict::Observation{verdict::Started{starts_, starts_ ? "" : "no"}, {}};
  }

 private:
  ManualClock& clock_;
  int64_t start_ms_;
  bool starts_;
};

Calibration Of(int64_t start_ms, bool starts = true) {
  ManualClock clock;
  SlowDriver driver(clock, start_ms, starts);
  return Calibrate(driver, 10'000, clock);
}

TEST(CalibrateTest, AFastTargetGetsTheTimeThatWasAskedFor) {
  EXPECT_EQ(Of(40).patience, 1);
  EXPECT_EQ(Of(40).rounds, 3);
  EXPECT_EQ(Describe(Of(40), 10'000),
            "a start or stop takes up to 40 ms; the timeout for an answer is 10000 ms");
}

TEST(CalibrateTest, ASlowOneGetsMoreWithinALimit) {
  EXPECT_EQ(Of(1'000).patience, 5);
  EXPECT_EQ(Of(60'000).patience, 12);
}

TEST(CalibrateTest, OneThatDoesNotStartGetsNoMore) {
  EXPECT_EQ(Of(60'000, false).patience, 1);
  EXPECT_EQ(Of(60'000, false).rounds, 0);
}

// All instances of one kind of its store want the same port.
class PortDriver : public driver::NothingDriver {
 public:
  PortDriver(std::string store_with_port, std::weak_ptr<int>& port, bool runs_alone)
      : NothingDriver(std::make_unique<env::MemFileSystem>(), "/store"),
        store_with_port_(std::move(store_with_port)), port_(port), runs_alone_(runs_alone) {}
  driver::TargetInfo Info() const override {
    driver::TargetInfo info;
    info.capabilities = {"file", "memory"};
    info.runs_alone = runs_alone_;
    return info;
  }
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& /*keys*/) override {
    if (settings.store != store_with_port_)
      return verdict::Observation{verdict::Started{true, ""}, {}};
    if (!port_.expired()) return verdict::Observation{verdict::Started{false, "in use"}, {}};
    port_ = held_ = std::make_shared<int>();
    return verdict::Observation{verdict::Started{true, ""}, {}};
  }

 private:
  const std::string store_with_port_;
  std::weak_ptr<int>& port_;
  const bool runs_alone_;
  std::shared_ptr<int> held_;
};

bool NeedsOneJob(const std::string& store_with_port, bool runs_alone = false) {
  std::weak_ptr<int> port;
  return RunsOnlyOnce([&](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(
        std::make_unique<PortDriver>(store_with_port, port, runs_alone));
  });
}

TEST(CalibrateTest, ATargetRunsAloneIfItSaysSoOrIfEitherStoreCannotRunTwice) {
  EXPECT_FALSE(NeedsOneJob("neither"));
  EXPECT_TRUE(NeedsOneJob("neither", /*runs_alone=*/true));
  EXPECT_TRUE(NeedsOneJob("memory"));
  EXPECT_TRUE(NeedsOneJob("file"));
}

}  // namespace
}  // namespace atrest::runner
