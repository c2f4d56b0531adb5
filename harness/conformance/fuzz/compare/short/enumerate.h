// Tries every short history in some trials (docs/reference/short-histories.md). Memory does not
// grow with the bound, because the histories are divided among stores as they are enumerated.
// Errors: those of the target and of the harness are in the verdicts.
// Threads: one.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/short/assessment.h"
#include "harness/conformance/fuzz/compare/short/trials.h"
#include "harness/conformance/fuzz/shrink/reproduce.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::compare {

inline constexpr size_t kDefaultDepth = 2;
inline constexpr size_t kDepthMax = 6;

struct EnumerationOptions {
  size_t depth = kDefaultDepth;  // A cluster takes at most one step.
  SettleVerdict settle = {};
  std::string keep = {};               // The directory of the saved run; empty for none.
  std::string target_arguments = {};   // For the commands that repeat a failure.
  runner::Profile* profile = nullptr;  // If it is set, the time of the trials is added to it.
};

// Returns a verdict for each trial. REQUIRES: the trials can share their stores.
std::vector<verdict::Verdict> Enumerate(const std::vector<Trial>& trials,
                                        const shrink::Bench& bench, env::Clock& clock,
                                        const EnumerationOptions& options);

}  // namespace atrest::compare
