// A known defect must not hide further harm that only the control shows.
#include "harness/conformance/decide/generated/assessment.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "harness/scenario/verdict/circumstances.h"

namespace atrest::enumeration {
namespace {

verdict::Verdict VerdictWithStream(const std::string& fact) {
  verdict::Verdict verdict;
  verdict.history = std::make_shared<const verdict::History>(
      verdict::History{{verdict::Event{.streams = {{"A", {fact}}}}}});
  return verdict;
}

TEST(AssessmentTest, ALostConsumerExplainsMissingMessagesOnlyInAQueue) {
  const verdict::Finding consumer{.impacts = {{verdict::Effect::kConsumerLost, "A", "C"}}};
  EXPECT_FALSE(MayExplainMissingMessages(consumer, VerdictWithStream("compressed")));
  EXPECT_TRUE(MayExplainMissingMessages(consumer, VerdictWithStream("interest")));
  EXPECT_TRUE(MayExplainMissingMessages(consumer, VerdictWithStream("work_queue")));
}

TEST(AssessmentTest, HarmToAStreamExplainsMissingMessages) {
  const verdict::Finding stream{.impacts = {{verdict::Effect::kStreamLost, "A"}}};
  EXPECT_TRUE(MayExplainMissingMessages(stream, VerdictWithStream("compressed")));
}

}  // namespace
}  // namespace atrest::enumeration
