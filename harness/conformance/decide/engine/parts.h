// Settles a verdict that stands for many independent cases, such as an exhaustive test or a round
// on two servers, one finding at a time. Each is repeated with the fewest cases that show it, and
// tried on the baseline. No finding is lost here: fewer cases replace more only if they fail alike.
// Errors: those of the plan. What a target does is in the verdicts.
// Threads: none shared.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/conformance/decide/engine/settle.h"

namespace atrest::engine {

// The names of some cases. If there is none, all are meant.
using Members = std::vector<std::string>;

// In these verdicts, each violation and each entry of the survey has a cause and a FailedCase.
struct Parts {
  // Executes the members together. For Retry::kOnBaseline, it does so on the baseline.
  std::function<verdict::Verdict(const Members&, policy::Retry reason)> execute;
  // Applies the lists of the run.
  std::function<void(verdict::Verdict&)> decide = [](verdict::Verdict&) {};
  // Gives each violation of the final verdict its command, and saves its case if `saves` is set.
  std::function<void(verdict::Verdict&)> report = [](verdict::Verdict&) {};
  bool saves = false;
  bool confirms_later = false;  // The run settles what fails it once the machine is quiet.
  std::function<bool()> is_over = [] { return false; };  // As in Plan.
};

// `whole` makes the attempts at all cases. If its rules say `is_alone`, its first attempt is the
// result of an earlier call with `confirms_later`.
Result<verdict::Verdict> SettleInParts(const Plan& whole, const Parts& parts);

// The same for one new finding, which has been seen once. `parts` must show no other.
verdict::Finding SettleFinding(const verdict::Finding& seen, policy::AttemptRules rules,
                               bool has_baseline, const Parts& parts);

// The first is the primary one, if the verdict has failed.
std::vector<verdict::Finding> ViolationsOf(const verdict::Verdict& verdict);

// The first violation of conformance fails the verdict, unless it is outvoted or a known defect of
// a control. A verdict without an answer keeps its kind, so that it cannot pass even if all its
// violations are accepted. If the target lacks the change, a violation of any suite fails the
// verdict, which is otherwise skipped.
verdict::Verdict WithViolations(verdict::Verdict verdict, std::vector<verdict::Finding> violations);

}  // namespace atrest::engine
