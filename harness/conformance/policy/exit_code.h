// What the verdicts of a run amount to.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "harness/conformance/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// Each scenario is in exactly one count, by its verdict and its suite.
struct Counts {
  size_t passed = 0;  // This includes those that were rejected as expected.
  size_t failed = 0;  // In conformance. This includes crashes, except in hardening.
  size_t differs = 0;
  size_t findings = 0;
  size_t skipped = 0;
  size_t undecided = 0;  // This includes timeouts.
  size_t disputed = 0;
  size_t known = 0;
  size_t errors = 0;
};
Counts CountsOf(const verdict::RunSummary& summary);

// All that the exit code depends on, besides the mode.
struct Totals {
  std::set<verdict::Suite> failing = {};  // The suites of the violations that fail the run.
  bool has_departures = false;
  bool has_errors = false;
  bool has_unanswered = false;
  bool has_run_nothing = false;
};
verdict::ExitCode ExitCodeOf(const Totals& totals, const Mode& mode);

// An interrupted run has the code of its signal. Under --ci, any failure that fails the run gives
// 1, and otherwise any scenario without an answer gives 2. Without --ci the gravest wins: an error
// of the harness, a conformance failure or a departure from the list, an undecided scenario, a run
// of nothing, and then compatibility and hardening.
verdict::ExitCode ExitCodeOf(const verdict::RunSummary& summary);

// The gravest code of several runs.
verdict::ExitCode ExitCodeOf(const std::vector<verdict::RunSummary>& runs);

}  // namespace atrest::policy
