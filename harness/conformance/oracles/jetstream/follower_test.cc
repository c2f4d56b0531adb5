#include "harness/conformance/oracles/jetstream/follower.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reference/env/posix_env.h"

namespace atrest::judge {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using verdict::Observation;

// A server that has left a golden store, whatever it is asked to do.
class GoldenDriver : public driver::Driver {
 public:
  explicit GoldenDriver(const std::string& store)
      : directory_("fixtures/jetstream/" + store + "/store") {}

  driver::TargetInfo Info() const override { return {"golden", "", {"format:jetstream"}}; }
  Result<Observation> Start(const scenario::Settings&,
                            const std::map<std::string, std::string>&) override {
    return Observation{verdict::Started{true, ""}, {}};
  }
  Result<Observation> Publish(const scenario::Publish&) override { return Observation(); }
  Result<Observation> Read(const scenario::Read&) override { return Observation(); }
  Result<Observation> Stop() override { return Observation(); }
  Result<Observation> Kill() override { return Observation(); }
  Result<Observation> Wait(const scenario::Wait&) override { return Observation(); }
  env::FileSystem& files() override { return files_; }
  std::string directory() const override { return directory_; }

 private:
  env::PosixFileSystem files_;
  const std::string directory_;
};

class JetstreamFollowerTest : public testing::Test {
 protected:
  JetstreamFollowerTest() { scenario_.keys = {{"right", "golden-key-1"}, {"wrong", "another"}}; }

  std::vector<std::string> Do(const scenario::Action& action, const verdict::Outcome& outcome) {
    if (!follower_) follower_.emplace(scenario_, driver_);
    std::vector<std::string> requirements;
    const Observation seen{outcome, {}, "", std::exchange(output_, "")};
    for (const auto& finding : follower_->Observe({"", action}, seen).value())
      requirements.push_back(finding.requirement);
    return requirements;
  }
  std::vector<std::string> Start(const std::string& key) {
    scenario::Start start;
    start.settings.key_option = key;
    start.settings.cipher = "AES";
    return Do(start, verdict::Started{true, ""});
  }
  std::vector<std::string> Make(const std::string& stream) {
    scenario::MakeStream make;
    make.stream = stream;
    make.subjects = {"orders.>"};
    return Do(scenario::JetstreamStep(make), verdict::Answered());
  }
  std::vector<std::string> Publish(const std::string& payload) {
    return Do(scenario::Publish{"orders.new", {payload}}, verdict::Published{1, ""});
  }
  std::vector<std::string> Stop() { return Do(scenario::Stop(), verdict::Done()); }

  scenario::Scenario scenario_;
  GoldenDriver driver_{"2.15.1/aes"};
  std::string output_;
  std::optional<JetstreamFollower> follower_;
};

TEST_F(JetstreamFollowerTest, WhatIsStoredAsItShould) {
  EXPECT_THAT(Start("right"), IsEmpty());
  EXPECT_THAT(Make("ORDERS"), IsEmpty());
  EXPECT_THAT(Publish("canary-aes-1"), IsEmpty());
  EXPECT_THAT(Stop(), IsEmpty());
}

TEST_F(JetstreamFollowerTest, LostAndNotRemoved) {
  Start("right");
  Make("ORDERS");
  Publish("canary-aes-1");
  Publish("never stored");
  EXPECT_THAT(Stop(), ElementsAre("J-acked-stored"));
  Start("right");
  scenario::RemoveMessages erase{"ORDERS", {1}, true};
  EXPECT_THAT(Do(scenario::JetstreamStep(erase), verdict::Answered{"no such message"}), IsEmpty());
  EXPECT_THAT(Stop(), IsEmpty());
}

TEST_F(JetstreamFollowerTest, AnErasedMessageThatIsThere) {
  Start("right");
  Make("ORDERS");
  Publish("canary-aes-1");
  Do(scenario::JetstreamStep(scenario::RemoveMessages{"ORDERS", {1}, true}), verdict::Answered());
  EXPECT_THAT(Stop(), ElementsAre("J-deleted", "J-erased"));
}

TEST_F(JetstreamFollowerTest, AnotherKeyAndKeysInTheOutput) {
  output_ = "reload of golden-key-1 is not supported";
  EXPECT_THAT(Start("wrong"), testing::IsSupersetOf({"H-secret-in-log", "J-key-files"}));
  const auto found = Stop();
  EXPECT_GT(found.size(), 1U);
  EXPECT_THAT(found, testing::Each("J-key-files"));
}

TEST_F(JetstreamFollowerTest, ExpectsTheFilesOfDurableConsumersUntilTheyAreRemoved) {
  const auto request = [&](const scenario::JetstreamStep& step) { Do(step, verdict::Answered()); };
  Start("right");
  Make("ORDERS");
  request(scenario::MakeConsumer{"ORDERS", "IDLE"});
  request(scenario::MakeConsumer{"ORDERS", "REMOVED"});
  request(scenario::RemoveConsumer{"ORDERS", "REMOVED"});
  EXPECT_THAT(Stop(), IsEmpty());
  Start("right");
  request(scenario::MakeConsumer{"ORDERS", "VANISHED"});
  EXPECT_THAT(Stop(), ElementsAre("J-consumer-stored"));
}

TEST_F(JetstreamFollowerTest, AFileStreamDoesNotInheritTheConsumersOfAMemoryStream) {
  const auto request = [&](const scenario::JetstreamStep& step) { Do(step, verdict::Answered()); };
  Start("right");
  request(scenario::MakeStream{.stream = "ORDERS", .memory = true});
  request(scenario::MakeConsumer{"ORDERS", "IN_MEMORY"});
  Stop();
  Start("right");
  Make("ORDERS");
  EXPECT_THAT(Stop(), IsEmpty());
}

TEST_F(JetstreamFollowerTest, JudgesAStartWhoseKeyIsInItsOwnConfiguration) {
  scenario::Start start;
  start.settings.config = "jetstream { store_dir: {store}, EK = \"{key:wrong}\" }";
  Do(start, verdict::Started{true, ""});
  EXPECT_THAT(Stop(), testing::Contains("J-key-files"));
}

}  // namespace
}  // namespace atrest::judge
