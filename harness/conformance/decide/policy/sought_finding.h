// The one finding by which a saved regression tells a faulty build from its baseline, whatever
// else both have.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <optional>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

struct SoughtFinding {
  verdict::Finding finding;
  // The step and the messages must match, because they have never varied, or because the baseline
  // has as much harm of this kind elsewhere.
  bool is_exact = false;
  size_t last_step = 0;  // A build that fails before it has not had its chance.
};

// A finding of `own` that `baseline` lacks, and that does the harm of the regression. Both
// verdicts are of the saved case, and have their surveys.
std::optional<SoughtFinding> DistinguishingFinding(const verdict::Finding& regression,
                                                   const verdict::Verdict& own,
                                                   const verdict::Verdict& baseline);

// Makes the verdict fail with only that finding if it has it, and pass if it could have had it.
// Any other is inconclusive.
void NarrowToFinding(const SoughtFinding& sought, verdict::Verdict& verdict);

}  // namespace atrest::policy
