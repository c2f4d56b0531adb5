// Executes every short history in some exhaustive tests (docs/reference/short-histories.md). Memory
// does not grow with the bound, because the histories are divided among stores as they are
// enumerated. It only makes findings. The engine (decide/engine/parts.h) repeats and shrinks them.
// Errors: those of the target and of the harness are in the verdicts.
// Threads: the servers may run on several (admission.h), but their answers are judged in order.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/decide/generated/assessment.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::enumeration {

inline constexpr size_t kDefaultDepth = 2;
inline constexpr size_t kDepthMax = 6;

struct EnumerationOptions {
  size_t depth = kDefaultDepth;  // A cluster takes at most one step.
  bool is_quick = false;         // It has no pairs.
  bool is_gate = false;          // Each value meets only the change, and no other value.
  bool has_baseline = false;     // A hang is then a finding, which the baseline may share.
  bool is_baseline = false;
  bool records_writes = true;
  JudgingRules rules = {};
  bool saves = false;  // Each finding can write its store as a scenario.
  // If it is set, the time of the exhaustive tests is added to it.
  runner::Profile* profile = nullptr;
  // If it has names, only these histories are executed, and a store that fails is not divided.
  std::set<std::string> only = {};
  bool may_use_threads = false;  // The target does not run inside this process.
};

// Returns a verdict for each exhaustive test. REQUIRES: the exhaustive tests can share their
// stores.
std::vector<verdict::Verdict> Enumerate(const std::vector<ExhaustiveTest>& tests,
                                        const shrink::Bench& bench, env::Clock& clock,
                                        const EnumerationOptions& options);

}  // namespace atrest::enumeration
