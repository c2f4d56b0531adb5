// Picks the steps of a scenario that explain one of its findings.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

struct ShownStep {
  size_t number = 0;  // It is 0 for a remark, such as how many steps are left out.
  std::string text;
};

// The whole trace, which is the finding's own if it has one. A step on several nodes has several
// lines with one number.
std::vector<ShownStep> NumberedSteps(const verdict::Verdict& verdict,
                                     const verdict::Finding& finding = {});

// All of a short trace. Of a long one: the first step, the changes that precede the finding, and
// the step that has shown it, with those just before it.
std::vector<ShownStep> StepsOfHarm(const verdict::Verdict& verdict,
                                   const verdict::Finding& finding);

// An example is "step 51, after the changes in steps 30 and 36". It is empty if that is unknown.
std::string MomentOfHarm(const verdict::Verdict& verdict, const verdict::Finding& finding);

}  // namespace atrest::report
