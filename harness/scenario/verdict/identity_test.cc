#include "harness/scenario/verdict/identity.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace atrest::verdict {
namespace {

Finding Loss() {
  return {.oracle = Oracle::kExperiment,
          .requirement = "H-refusal",
          .message = "a start has replaced 1 file",
          .symptom = "messages destroyed",
          .trigger = "a cut of ORDERS/msgs/1.key",
          .impacts = {{Effect::kMessagesLost, "ORDERS", "", {1, 2}}}};
}

TEST(Identity, TheWordingDoesNotCount) {
  Finding other = Loss();
  other.message = other.expected = other.seen = other.place = "a start has truncated 1 file";
  EXPECT_TRUE(IsSameKind(Loss(), other));
  EXPECT_TRUE(IsSameHarm(Loss(), other));
}

TEST(Identity, EachFactCounts) {
  const std::vector<std::function<void(Finding&)>> changes = {
      [](Finding& it) { it.requirement = "J-kept"; },
      [](Finding& it) { it.symptom = "a consumer destroyed"; },
      [](Finding& it) { it.evidence = "exit 2"; },
      [](Finding& it) { it.trigger = "a cut of ORDERS/msgs/2.key"; },
      [](Finding& it) { it.count = 3; },
      [](Finding& it) { it.file = "ORDERS/msgs/1.blk"; },
      [](Finding& it) { it.record = "ORDERS:1"; },
      [](Finding& it) { it.impacts[0].effect = Effect::kMessagesBack; },
      [](Finding& it) { it.impacts[0].stream = "JOBS"; },
      [](Finding& it) { it.impacts[0].consumer = "billing"; },
      [](Finding& it) { it.impacts[0].sequences.push_back(3); }};
  for (size_t i = 0; i < changes.size(); ++i) {
    Finding other = Loss();
    changes[i](other);
    EXPECT_FALSE(IsSameHarm(Loss(), other)) << i;
  }
}

TEST(Identity, OneKindCoversTheFilesOfAllStreamsAndNodes) {
  const auto in = [](const char* file) { return Finding{.symptom = "clear", .file = file}; };
  const Finding index = in("jetstream/$G/streams/ORDERS/msgs/index.db");
  EXPECT_TRUE(IsSameKind(index, in("b/jetstream/SALES/streams/JOBS/msgs/index.db")));
  EXPECT_FALSE(IsSameKind(index, in("jetstream/$G/streams/ORDERS/msgs/1.blk")));
}

TEST(Identity, TheLossOfASecondConsumerIsNoRepetition) {
  const auto of = [](const char* consumer) {
    return Finding{.impacts = {{Effect::kConsumerLost, "ORDERS", consumer}}};
  };
  EXPECT_FALSE(IsSameKind(of("billing"), of("audit")));
}

TEST(Identity, FindingsAreRankedByTheirHarm) {
  const std::vector<Finding> gravest_first = {Loss(),
                                              {.harm = Harm::kExposure},
                                              {.impacts = {{Effect::kWrongNumber}}},
                                              {.symptom = "is refused"},
                                              {.is_layout = true}};
  for (size_t i = 1; i < gravest_first.size(); ++i) {
    EXPECT_TRUE(IsGraver(gravest_first[i - 1], gravest_first[i])) << i;
    EXPECT_FALSE(IsGraver(gravest_first[i], gravest_first[i - 1])) << i;
  }
}

}  // namespace
}  // namespace atrest::verdict
