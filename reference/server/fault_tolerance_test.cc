#include "reference/server/fault_tolerance.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "reference/env/mem_file_system.h"
#include "reference/stan/testing/fake_bus.h"
#include "reference/wire/stan_protocol.h"

namespace atrest::server {
namespace {

using testing::ElementsAre;

constexpr int64_t kMs = 1'000'000;
constexpr int64_t kStart = 1'795'293'255'130'000'000;
constexpr char kSubject[] = "_STAN.ft.c.g";

struct Lines : Logger {
  void Log(LogLevel, const std::string& text) override { lines.push_back(text); }
  std::vector<std::string> lines;
};

class FaultToleranceTest : public testing::Test {
 protected:
  FaultToleranceTest() { EXPECT_TRUE(files_.MakeDirectories("d").ok()); }

  std::unique_ptr<FaultTolerance> Make(const std::string& id) {
    auto made = std::make_unique<FaultTolerance>(
        FaultTolerance::Member{"c", "g", id, "d"}, 7, files_, bus_, log_,
        [](std::span<uint8_t> into) { std::ranges::fill(into, uint8_t{0}); });
    EXPECT_TRUE(made->Start(kStart).ok());
    return made;
  }

  env::MemFileSystem files_;
  stan::FakeBus bus_;
  Lines log_;
};

TEST_F(FaultToleranceTest, WhoHearsNobodyIsActive) {
  const auto one = Make("one");
  EXPECT_EQ(bus_.patterns.at(7), kSubject);
  one->Tick(one->NextDeadlineNs() - 1);
  EXPECT_FALSE(one->is_active());
  one->Tick(one->NextDeadlineNs());
  EXPECT_TRUE(one->is_active());
  EXPECT_THAT(log_.lines, ElementsAre("Starting in standby mode", "Server is active"));
  one->Tick(one->NextDeadlineNs());
  EXPECT_EQ(bus_.Take(kSubject).size(), 2U);
}

TEST_F(FaultToleranceTest, AHeartbeatIsAsTheRealServerSendsIt) {
  const auto one = Make("one");
  one->Tick(1'795'293'341'131'680'533);  // when it was seen
  const auto sent = wire::DecodeStan<wire::StanCtrlMsg>(bus_.Take(kSubject).at(0));
  ASSERT_TRUE(sent.ok());
  EXPECT_EQ(sent.value().type, wire::StanCtrlType::kFtHeartbeat);
  EXPECT_EQ(sent.value().server_id, "one");
  EXPECT_EQ(ToHex(*sent.value().data), "010000000ee293f79d07d949150000");
}

TEST_F(FaultToleranceTest, HeartbeatsAndTheLockKeepTheOthersBack) {
  auto active = Make("one");
  active->Tick(kStart + 2000 * kMs);
  const Bytes heartbeat = bus_.Take(kSubject).at(0);
  const auto other = Make("two");
  other->OnMessage(kStart + 1000 * kMs, heartbeat);
  other->Tick(kStart + 2000 * kMs);
  EXPECT_EQ(log_.lines.back(), "Starting in standby mode");
  other->Tick(kStart + 3000 * kMs);
  EXPECT_FALSE(other->is_active());
  EXPECT_EQ(log_.lines.back(), "ft: unable to get store lock at this time, going back to standby");
  active.reset();  // its process ended
  other->Tick(other->NextDeadlineNs());
  EXPECT_TRUE(other->is_active());
}

TEST_F(FaultToleranceTest, OfTwoActiveOnesTheLaterEnds) {
  const auto first = Make("one");
  first->Tick(kStart + 2000 * kMs);
  const Bytes of_first = bus_.Take(kSubject).at(0);
  EXPECT_TRUE(files_.Remove("d/.rootdir.lck").ok());
  const auto second = Make("two");
  second->Tick(kStart + 3000 * kMs);
  ASSERT_TRUE(second->is_active());
  first->OnMessage(kStart + 3000 * kMs, bus_.Take(kSubject).at(0));
  EXPECT_TRUE(first->failure().ok());
  EXPECT_EQ(log_.lines.back(), "ft: serverID \"two\" claims to be active");
  second->OnMessage(kStart + 3000 * kMs, of_first);
  EXPECT_EQ(second->failure().message(), "ft: serverID \"one\" claims to be active, aborting");
}

TEST_F(FaultToleranceTest, WhatIsNoHeartbeatKeepsNobodyBack) {
  const auto one = Make("one");
  const int64_t deadline = one->NextDeadlineNs();
  one->OnMessage(deadline - 1, AsBytes("garbage"));
  EXPECT_EQ(one->NextDeadlineNs(), deadline);
}

}  // namespace
}  // namespace atrest::server
