// The five outcomes that people see: passed, failed, accepted, inconclusive and skipped. JSON and
// JUnit have the finer verdicts and rules, which appear here as reasons.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/conformance/decide/policy/failure.h"

namespace atrest::report {

struct Outcome {
  std::string word;
  std::string reason = {};  // It may be empty.

  std::string Text() const { return reason.empty() ? word : word + " (" + reason + ")"; }
};

Outcome OutcomeOf(verdict::Rule rule);
Outcome OutcomeOf(const policy::Failure& failure, const policy::Mode& mode);
// A scenario has also failed if one of its additional findings fails the run.
Outcome OutcomeOf(const verdict::Verdict& verdict, const policy::Mode& mode);

}  // namespace atrest::report
