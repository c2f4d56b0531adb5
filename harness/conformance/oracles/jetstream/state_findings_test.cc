#include "harness/conformance/oracles/jetstream/state_findings.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::judge {
namespace {

// The check under which `seen` is reported beside the other harm; "" if it is dropped.
std::string CheckBeside(const verdict::Impact& other, const verdict::Impact& seen) {
  StateFindings findings;
  findings.Add({0,
                verdict::Suite::kConformance,
                {.check = verdict::Check::kReportedState, .impacts = {seen}}});
  findings.NoteOther({.impacts = {other}});
  const auto taken = findings.Take();
  return taken.empty() ? "" : NameOf(taken.front().finding.check);
}

TEST(StateFindingsTest, OtherHarmHidesOnlyWhatItExplains) {
  using enum verdict::Effect;
  const verdict::Impact loss{kMessagesLost, "S", "", {1, 2}};
  EXPECT_EQ(CheckBeside(loss, loss), "");
  EXPECT_EQ(CheckBeside(loss, {kWrongNumber, "S"}), "");
  EXPECT_EQ(CheckBeside({kStreamLost, "S"}, {kConsumerLost, "S", "C"}), "");
  EXPECT_EQ(CheckBeside(loss, {kWrongNumber, "T"}), "reported-state");
  EXPECT_EQ(CheckBeside(loss, {kMessagesLost, "S", "", {2, 3}}), "hidden-harm");
  EXPECT_EQ(CheckBeside(loss, {kConsumerLost, "S", "C"}), "hidden-harm");
  EXPECT_EQ(CheckBeside({kMessagesBack, "S", "", {7}}, loss), "hidden-harm");
  EXPECT_EQ(CheckBeside({kMessagesNotFound, "S", "", {7}}, {kWrongNumber, "S"}), "hidden-harm");
  EXPECT_EQ(CheckBeside({kConsumerRewound, "S", "C"}, {kWrongNumber, "S", "D"}), "hidden-harm");
}

}  // namespace
}  // namespace atrest::judge
