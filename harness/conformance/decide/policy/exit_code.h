// What the verdicts of a run amount to.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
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

// `rules` say what each known defect costs. They do not affect the exit code.
Conclusion ConclusionOf(const verdict::RunSummary& summary, const suite::ScorecardRules& rules);
// The result of several targets together.
Conclusion ConclusionOf(const std::vector<verdict::RunSummary>& runs,
                        const suite::ScorecardRules& rules);

ExitCode ExitCodeOf(const verdict::RunSummary& summary);

// A clause for the known defects of each cost that loses or exposes data, if there are any.
std::vector<std::string> ClausesOfDefects(const std::vector<suite::DefectCost>& costs);

}  // namespace atrest::policy
