#include "harness/conformance/tasks/run/sharing.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::runner {
namespace {

class ReproducesAloneTest : public ::testing::Test {
 protected:
  static verdict::Finding Loss(const std::string& stream, const std::vector<uint64_t>& sequences,
                               verdict::Effect effect = verdict::Effect::kMessagesLost) {
    verdict::Finding finding;
    finding.requirement = "J-kept";
    finding.impacts = {{.effect = effect, .stream = stream, .sequences = sequences}};
    return finding;
  }

  // Whether the loss of two messages of ORDERS, which is known for `reason`, accounts for `shared`.
  static bool Explains(const verdict::Finding& shared, const std::string& reason = "js-1",
                       bool is_of_bystander = true) {
    verdict::Verdict alone;
    alone.kind = verdict::Kind::kFail;
    alone.primary = Loss("ORDERS", {3, 4});
    alone.primary.known = reason;
    return ReproducesAlone(alone, shared, is_of_bystander);
  }
};

TEST_F(ReproducesAloneTest, AKnownLossExplainsALossOfABystanderThatIsNoLarger) {
  EXPECT_TRUE(Explains(Loss("ACCOUNT/ORDERS", {3, 4})));
  EXPECT_TRUE(Explains(Loss("ACCOUNT/ORDERS", {5})));
}

TEST_F(ReproducesAloneTest, AKnownLossHidesNeitherALargerLossNorOneInAnotherStream) {
  EXPECT_FALSE(Explains(Loss("ACCOUNT/ORDERS", {2, 3, 4})));
  EXPECT_FALSE(Explains(Loss("ACCOUNT/ORDERS", {}, verdict::Effect::kStreamLost)));
  EXPECT_FALSE(Explains(Loss("ACCOUNT/EVENTS", {3})));
}

TEST_F(ReproducesAloneTest, OnlyANewFailureExplainsWhatHasEndedTheRun) {
  EXPECT_FALSE(Explains(Loss("ACCOUNT/ORDERS", {3, 4}), "js-1", /*is_of_bystander=*/false));
  EXPECT_TRUE(Explains(Loss("ACCOUNT/ORDERS", {2, 3, 4}), "", /*is_of_bystander=*/false));
}

}  // namespace
}  // namespace atrest::runner
