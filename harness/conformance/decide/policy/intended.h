// The regressions that a pull request has declared as intended, each in one line:
//
//   SCENARIOS[@STEP]:HARM=SIZE ... # REASON
//
// A line accepts that harm up to that size, after the change in that step. Once the baseline has
// it, anything worse there is larger, so a line that is left behind accepts nothing.
// Errors: kInvalid for a line of another form.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "reference/base/status.h"

namespace atrest::policy {

struct IntendedHarm {
  std::string scenarios;  // A glob pattern.
  std::string harm;
  size_t size = 0;
  std::string reason = {};
};

Result<std::vector<IntendedHarm>> ParseIntended(const std::string& line);

// The first effect of the finding, or else its requirement or its symptom, as one word.
std::string WordOfHarm(const verdict::Finding& finding);

// Accepts the regressions of a decided verdict that are intended.
void AcceptIntended(const std::vector<IntendedHarm>& intended, const Mode& mode,
                    verdict::Verdict& verdict);

// The line that would accept all regressions of the run, without its reason. It is empty if there
// is none.
std::string LineToAccept(const verdict::RunSummary& summary);

}  // namespace atrest::policy
