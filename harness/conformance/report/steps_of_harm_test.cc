#include "harness/conformance/report/steps_of_harm.h"

#include <gtest/gtest.h>

namespace atrest::report {
namespace {

// It has 80 steps, of which the twentieth is done to two nodes.
verdict::Verdict LongScenario() {
  verdict::Verdict verdict;
  for (size_t step = 1; step <= 80; ++step) {
    verdict.trace.insert(verdict.trace.end(), step == 20 ? 2 : 1, "done");
    verdict.trace_steps.resize(verdict.trace.size(), step);
  }
  verdict.changes = {20, 30, 70};
  return verdict;
}

std::vector<size_t> NumbersOf(const std::vector<ShownStep>& steps) {
  std::vector<size_t> numbers;
  numbers.reserve(steps.size());
  for (const ShownStep& step : steps) numbers.push_back(step.number);
  return numbers;
}

TEST(StepsOfHarmTest, ShowsTheChangesAndTheWrongAnswerByTheirNumbers) {
  verdict::Verdict verdict = LongScenario();
  verdict::PrependRemark("it was repeated", verdict);
  const verdict::Finding finding{.oracle = verdict::Oracle::kModel, .step = 49};
  const std::vector<ShownStep> steps = StepsOfHarm(verdict, finding);
  EXPECT_EQ(NumbersOf(steps), (std::vector<size_t>{0, 1, 0, 20, 20, 0, 30, 0, 47, 48, 49, 50, 0}));
  EXPECT_EQ(steps.at(2).text, "(18 more steps)");
  EXPECT_EQ(MomentOfHarm(verdict, finding), "step 50, after the changes in steps 20 and 30");
}

TEST(StepsOfHarmTest, NamesNoStepForAnExperiment) {
  const verdict::Finding finding{.oracle = verdict::Oracle::kExperiment};
  EXPECT_EQ(MomentOfHarm(LongScenario(), finding), "");
  EXPECT_EQ(StepsOfHarm(LongScenario(), finding).back().number, 80U);
}

}  // namespace
}  // namespace atrest::report
