// Verdicts that lose messages, for the tests of the comparison with a baseline.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// The loss has been seen once, and one attempt on the baseline has lacked it.
inline verdict::Verdict VerdictThatLoses(std::vector<uint64_t> sequences,
                                         const std::string& stream = "A", size_t step = 5) {
  verdict::Verdict verdict;
  verdict.scenario = "keys/rotation";
  verdict.findings = {
      {.oracle = verdict::Oracle::kModel,
       .impacts = {{verdict::Effect::kMessagesLost, stream, "", std::move(sequences)}},
       .step = step,
       .suite = verdict::Suite::kConformance,
       .recurrence = {.seen = 1, .attempts = 1, .baseline_attempts = 1}}};
  return verdict;
}

}  // namespace atrest::policy
