// The differential program: a case is performed on both targets; what differs is performed again,
// to tell a difference from an accident, and minimised (harness/conformance/fuzz/shrink).
// Errors: a Status where a target cannot be made at all.
// Threads: one.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/case.h"
#include "harness/conformance/fuzz/compare/pair_run.h"

namespace atrest::compare {

struct CaseReport {
  enum class Kind { kEqual, kDifferent, kUnsteady, kInconclusive };
  Kind kind = Kind::kEqual;
  Case shrunk;  // the case itself where it was not shrunk
  // The first difference of the shrunk case. Of an unsteady case, which showed none when it was
  // performed again: the one that was seen once.
  Difference difference;
  std::vector<std::string> trace;
  std::string why;   // of an inconclusive case, and of an equal one that was cut short
  std::string idle;  // As PairOutcome::idle.
  PairOutcome first = {};
};

// Performs ONE and reports on it. To shrink a difference, SHRINK_RUNS_MAX cases are performed.
CaseReport CompareCase(const Case& one, const Pair& pair, size_t shrink_runs_max);

// The options for cases of about STEPS steps that both targets can perform. It is kInvalid if only
// one of them is a JetStream server.
Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps);

}  // namespace atrest::compare
