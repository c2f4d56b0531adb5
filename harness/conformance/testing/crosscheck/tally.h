// The results of the trials of a run, their counts, and the decision whether the run has passed.
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/examine.h"

namespace atrest::crosscheck {

struct TrialResult {
  std::string name;
  std::string group = {};  // The family and the release, such as "single 2.14.5".
  bool is_killed = false;
  bool is_damaged = false;
  std::string error = {};        // Why the trial gave no result; empty if it did.
  Examination examination = {};  // Without its log.
  std::string saved = {};        // The folder that has the trial; empty if it was not saved.
};

// These carry a result from a worker process.
std::string Encode(const TrialResult& result);
TrialResult DecodeResult(const std::string& text);

// One line for each disagreement, and for each command or trial without a result.
std::string LinesOf(const TrialResult& result);

// The reasons why a run has failed: any false "safe", wrong message or failure of a tool; any false
// alarm of `audit`; other false alarms on more than 1% of the undamaged stores that are served in
// full; too few streams whose later use was compared; or more than
// 10% of the trials without a complete result.
std::vector<std::string> FailuresOf(const std::vector<TrialResult>& results);

std::string SummaryText(const std::vector<TrialResult>& results);
std::string SummaryJson(const std::vector<TrialResult>& results);

}  // namespace atrest::crosscheck
