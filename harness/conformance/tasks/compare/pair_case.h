// Performs one case or round on two servers, and has its differences settled side by side.
// Ownership: all arguments are borrowed.
// Errors: a Status if the harness fails. What a server does is in the result.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "harness/conformance/tasks/compare/attempts.h"
#include "harness/conformance/tasks/fuzz/compared.h"

namespace atrest::compare {

struct PairCase {
  uint64_t seed = 0;
  uint64_t histories = 0;  // If this is not 0, the case is the round of the seed.
  const generate::GenerateOptions& options;
  Case given = {};          // Any other case.
  const Pair& first_pair;   // For the first execution, which may keep its stores.
  size_t attempts = 1;      // It passes only after so many executions.
  int64_t overtime_ms = 0;  // So long may its executions go on when the time is over.
  // Whether the time has been over for so long.
  std::function<bool(int64_t overtime_ms)> is_late;
  // Is told of each suspect once it is decided. A failure is told again for each later suspect
  // with its cause.
  std::function<void(const Suspect&)> decided;
};

// What a process learns from one case for the next.
struct Lessons {
  bool knows_blocks = false;
  bool has_same_blocks = true;
  std::map<std::string, Suspect> failures = {};  // By their causes.
};

Result<campaign::Compared> Perform(const PairCase& one, const Bench& bench, Lessons& lessons);

}  // namespace atrest::compare
