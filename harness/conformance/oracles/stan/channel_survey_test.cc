#include "harness/conformance/oracles/stan/channel_survey.h"

#include <gtest/gtest.h>

#include "harness/conformance/execute/targets/inproc/nothing_driver.h"

namespace atrest::judge {
namespace {

// Whether a message that a durable subscription gets after a restart counts as acknowledged before.
bool IsRewoundAfter(const verdict::Answered& answer_to_ack) {
  const scenario::Scenario scenario;
  driver::NothingDriver target(nullptr, "");
  ChannelSurvey survey(scenario, target);
  const auto follow = [&](const scenario::Action& action, const verdict::Outcome& outcome) {
    survey.Observe(0, action, {outcome, {}}, "");
  };
  scenario::Subscribe request;
  request.client = request.name = request.durable = request.channel = "d";
  follow(scenario::Start{}, verdict::Started{true, ""});
  follow(scenario::Publish{"d", {"one"}}, verdict::Published{1, ""});
  follow(scenario::ClientStep(request), verdict::Answered{});
  follow(scenario::ClientStep(scenario::Ack{"d", {1}}), answer_to_ack);
  follow(scenario::Stop{}, verdict::Done{});
  follow(scenario::Start{}, verdict::Started{true, ""});
  follow(scenario::ClientStep(request), verdict::Answered{});
  follow(scenario::ClientStep(scenario::Receive{"d"}), verdict::Read{{{1, "one", "d"}}, ""});
  return !survey.findings().empty();
}

TEST(ChannelSurveyTest, AnAcknowledgementThatWasNotSentDoesNotCount) {
  EXPECT_TRUE(IsRewoundAfter({""}));
  EXPECT_FALSE(IsRewoundAfter({"no such message to be acked"}));
}

}  // namespace
}  // namespace atrest::judge
