#include "harness/conformance/cases/rounds/settling.h"

#include <gtest/gtest.h>

namespace atrest::compare {
namespace {

using scenario::ClientStep;

scenario::Step Of(const scenario::Action& action) { return {"", action}; }

scenario::Subscribe To(const std::string& channel, const std::string& name, bool manual_acks,
                       const std::string& queue = "") {
  scenario::Subscribe subscribe;
  subscribe.client = "a";
  subscribe.name = name;
  subscribe.channel = channel;
  subscribe.queue = queue;
  subscribe.manual_acks = manual_acks;
  return subscribe;
}

// What must follow the last of STEPS, as text.
std::vector<std::string> Behind(const std::vector<scenario::Action>& steps) {
  Settling settling;
  std::vector<scenario::Action> last;
  for (const scenario::Action& action : steps) last = settling.Take(Of(action));
  std::vector<std::string> described;
  for (const scenario::Action& action : last) described.push_back(scenario::Describe(action));
  return described;
}

std::string Receiving(const std::string& name) {
  return scenario::Describe(ClientStep(scenario::Receive{name}));
}
std::string Waiting(int64_t ms) { return scenario::Describe(scenario::Wait{ms}); }

TEST(SettlingTest, SubscriptionsAreReceivedToTheEnd) {
  const scenario::Action start = scenario::Start{};
  const scenario::Action connect = ClientStep(scenario::Connect{"a"});
  const scenario::Action manual = ClientStep(To("foo", "m", true));
  const scenario::Action automatic = ClientStep(To("foo", "s", false));
  const scenario::Action publish = scenario::Publish{"foo", {"x"}};
  using Lines = std::vector<std::string>;
  EXPECT_EQ(Behind({start, connect}), Lines());
  EXPECT_EQ(Behind({start, connect, manual}), Lines{Receiving("m")});
  EXPECT_EQ(Behind({start, connect, automatic}), (Lines{Receiving("s"), Receiving("s")}));
  EXPECT_EQ(Behind({start, connect, manual, publish}), Lines());
  EXPECT_EQ(Behind({start, connect, automatic, publish}), (Lines{Receiving("s"), Receiving("s")}));
  EXPECT_EQ(Behind({start, connect, manual, publish, ClientStep(scenario::Ack{"m", {1}})}),
            Lines{Receiving("m")});
}

TEST(SettlingTest, MessagesOfAQueueMemberThatLeavesAreWaitedFor) {
  const std::vector<scenario::Action> open = {
      scenario::Start{}, ClientStep(scenario::Connect{"a"}), ClientStep(To("foo", "1", true, "g")),
      ClientStep(To("foo", "2", true, "g")), ClientStep(To("bar", "3", true, "g"))};
  const auto behind = [&](const ClientStep& step) {
    auto steps = open;
    steps.emplace_back(step);
    return Behind(steps);
  };
  using Lines = std::vector<std::string>;
  EXPECT_EQ(behind(scenario::CloseSubscription{"1"}), Lines{Waiting(400)});
  EXPECT_EQ(behind(scenario::CloseSubscription{"3"}), Lines()) << "it leaves nobody behind";
  EXPECT_EQ(behind(scenario::Ack{"1", {1}}), (Lines{Receiving("1"), Receiving("2")}));
  EXPECT_EQ(behind(scenario::Request{"s", "p"}), (Lines{Waiting(400), Waiting(150)}));
}

TEST(SettlingTest, AKillBehindAnAckOnItsWayIsEquivocal) {
  scenario::Scenario scenario;
  scenario.steps = {Of(scenario::Start{}), Of(ClientStep(scenario::Connect{"a"})),
                    Of(ClientStep(To("foo", "s", false))), Of(scenario::Kill{})};
  EXPECT_TRUE(IsUnequivocal(scenario));
  scenario.steps.insert(scenario.steps.end() - 1, Of(scenario::Publish{"foo", {"x"}}));
  EXPECT_FALSE(IsUnequivocal(scenario));
  scenario.steps.back() = Of(scenario::Stop{});
  EXPECT_TRUE(IsUnequivocal(scenario));
  scenario.steps.push_back(Of(scenario::Interrupt{}));
  EXPECT_FALSE(IsUnequivocal(scenario));
}

}  // namespace
}  // namespace atrest::compare
