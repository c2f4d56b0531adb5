#include "harness/tools/tasks/inspect.h"

#include <gtest/gtest.h>

namespace atrest::tasks {
namespace {

using analysis::Effect;

TEST(OutcomeOfCheckTest, OnlyACertainFailureOfTheFirstStartIsNoStart) {
  EXPECT_EQ(OutcomeOfCheck({{"start-refused", Effect::kNoStart}}), Outcome::kNoStart);
  EXPECT_EQ(OutcomeOfCheck({{.id = "start-refused", .effect = Effect::kNoStart, .start = 2}}),
            Outcome::kIncomplete);
  EXPECT_EQ(OutcomeOfCheck(
                {{.id = "start-refused", .effect = Effect::kNoStart, .depends_on_release = true}}),
            Outcome::kIncomplete);
}

TEST(OutcomeOfCheckTest, AnUnknownAnswerIsIncomplete) {
  EXPECT_EQ(OutcomeOfCheck({{"unknown-file", Effect::kNotUnderstood}}), Outcome::kIncomplete);
  EXPECT_EQ(OutcomeOfCheck({{"expired", Effect::kExpired}}), Outcome::kComplete);
}

}  // namespace
}  // namespace atrest::tasks
