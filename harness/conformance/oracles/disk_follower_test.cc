#include "harness/conformance/oracles/disk_follower.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/sketch.h"
#include "reference/env/mem_file_system.h"

namespace atrest::judge {
namespace {

using testing::Contains;
using testing::IsEmpty;

constexpr char kSecret[] = "Q7f3xT9mKc2Wz5LbRj8Y";

class DiskFollowerTest : public testing::Test {
 protected:
  DiskFollowerTest() {
    scenario_.keys = {{"right", "a right key of the run"}};
    follower_ = std::make_unique<DiskFollower>(scenario_, *target_);
    Start();
  }

  std::vector<std::string> Start(const std::vector<std::string>& arguments = {}) {
    scenario::Start start{scenario::Encrypted("right")};
    start.settings.arguments = arguments;
    return Observe(start, target_->Start(start.settings, scenario_.keys).value());
  }

  std::vector<std::string> Observe(const scenario::Action& action, verdict::Observation seen) {
    const scenario::Step step{"", action};
    seen.output = std::exchange(output_, "");
    std::vector<std::string> requirements;
    for (const oracle::Finding& finding : follower_->Observe(step, seen).value()) {
      if (finding.level != verdict::Level::kInfo) requirements.push_back(finding.requirement);
    }
    return requirements;
  }

  std::vector<std::string> Publish(const std::string& payload) {
    const scenario::Publish publish{"foo", {payload}};
    return Observe(publish, target_->Publish(publish).value());
  }

  std::vector<std::string> Stop() { return Observe(scenario::Stop{}, target_->Stop().value()); }

  scenario::Scenario scenario_;
  std::unique_ptr<driver::Driver> target_ = driver::MakeDriver("inproc", {}).value();
  std::string output_;  // what the target writes in the next step
  std::unique_ptr<DiskFollower> follower_;
};

TEST_F(DiskFollowerTest, OutputIsSearchedForPayloadsAndKeys) {
  output_ = "ready\n";
  EXPECT_THAT(Publish(kSecret), IsEmpty());
  output_ = std::string("got ") + kSecret + "\n";
  EXPECT_THAT(Publish("more"), Contains("H-secret-in-log"));
  output_ = "started with a right key of the run\n";
  EXPECT_THAT(Stop(), Contains("H-secret-in-log"));
}

TEST_F(DiskFollowerTest, LogLinesToo) {
  EXPECT_THAT(Publish(kSecret), IsEmpty());
  auto seen = target_->Stop().value();
  seen.log.push_back({"DBG", std::string("last payload: ") + kSecret});
  EXPECT_THAT(Observe(scenario::Stop{}, seen), Contains("H-secret-in-log"));
}

TEST_F(DiskFollowerTest, ReceivedMessagesAreDeliveries) {
  EXPECT_THAT(Publish("one"), IsEmpty());
  scenario::Subscribe subscribe;
  subscribe.name = "s";
  subscribe.channel = "foo";
  EXPECT_THAT(Observe(scenario::ClientStep(subscribe), {verdict::Answered{}, {}}), IsEmpty());
  verdict::Read read;
  read.deliveries.push_back({1, "one", "foo", false});
  const scenario::Receive receive{"s"};
  EXPECT_THAT(Observe(scenario::ClientStep(receive), {read, {}}), IsEmpty());
  read.deliveries = {{2, "never sent", "foo", false}};
  EXPECT_THAT(Observe(scenario::ClientStep(receive), {read, {}}), IsEmpty());  // still running
  EXPECT_THAT(Stop(), Contains("K-delivered-stored"));
}

TEST_F(DiskFollowerTest, TornRecordsAfterAnInterruptAreNoFault) {
  EXPECT_THAT(Publish("one"), IsEmpty());
  EXPECT_THAT(Observe(scenario::Interrupt{}, {verdict::Done{}, {}}), IsEmpty());
  EXPECT_THAT(Stop(), IsEmpty());
  const auto file =
      target_->files()
          .Open(target_->directory() + "/foo/msgs.1.dat", env::FileSystem::Mode::kReadWrite)
          .value();
  ASSERT_TRUE(file->Append(Bytes{40, 0, 0, 0, 1}).ok());
  EXPECT_THAT(Observe(scenario::Wait{}, {verdict::Done{}, {}}), IsEmpty());
}

// Arguments that do not speak of encryption leave what is sealed a secret, in files of any kind.
TEST_F(DiskFollowerTest, FilesThatTheFormatDoesNotHaveAreSearchedToo) {
  EXPECT_THAT(Stop(), IsEmpty());
  EXPECT_THAT(Start({"-max_channels", "50"}), IsEmpty());
  EXPECT_THAT(Publish(kSecret), IsEmpty());
  EXPECT_THAT(Stop(), IsEmpty());
  ASSERT_TRUE(target_->files().MakeDirectories(target_->directory() + "/raft/a").ok());
  ASSERT_TRUE(env::WriteWhole(target_->files(), target_->directory() + "/raft/a/raft.log",
                              AsBytes(std::string("entry ") + kSecret))
                  .ok());
  EXPECT_THAT(Observe(scenario::Wait{}, {verdict::Done{}, {}}), Contains("D-01"));
}

// Bytes that a scenario makes up are nothing that records could be judged by.
TEST_F(DiskFollowerTest, WhatACrashedTargetWasGivenIsSearchedForToo) {
  EXPECT_THAT(Stop(), IsEmpty());
  scenario_.steps.push_back({"", scenario::ClientStep(scenario::Raw{})});
  follower_ = std::make_unique<DiskFollower>(scenario_, *target_);
  EXPECT_THAT(Start(), IsEmpty());
  ASSERT_TRUE(env::WriteWhole(target_->files(), target_->directory() + "/journal",
                              AsBytes(std::string("entry ") + kSecret))
                  .ok());
  const scenario::Publish publish{"foo", {kSecret}};
  EXPECT_THAT(Observe(publish, {verdict::Crashed{}, {}}), Contains("D-01"));
}

}  // namespace
}  // namespace atrest::judge
