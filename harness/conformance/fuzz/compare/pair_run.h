// Performs one case on two fresh targets, step by step, and compares them after each: what was
// seen, and, whenever both are stopped, every record on disk. Unless both have the files of NATS
// Streaming, only results are compared (result_facts.h), and a store with its own format may
// differ in some of these (allowed_differences.h). The first other difference ends the case. A case
// is inconclusive where a target leaves its driver in doubt, where both do not answer, or where the
// harness fails.
// Ownership: makes the drivers, which end with the run; the rest is borrowed.
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/case.h"
#include "harness/conformance/fuzz/compare/facts.h"
#include "harness/conformance/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "reference/env/env.h"

namespace atrest::compare {

struct Target {
  driver::DriverFactory make;
  driver::DriverOptions options;
};

struct Pair {
  const suite::Suite& suite;
  env::FileSystem& fixtures;  // that SUITE was opened on
  Target left;
  Target right;
};

struct Difference {
  size_t step = 0;  // from 0
  Mismatch mismatch;
};

struct PairOutcome {
  std::optional<Difference> difference;
  std::string inconclusive;        // why nothing can be said; "" where something can
  std::vector<std::string> trace;  // one line for each step performed, with what both did
  // Set if the case has messages to publish and the targets accepted none. This may be the right
  // answer to its settings, but a comparison of nothing else proves nothing.
  std::string idle = {};
  // Set if the case has ended early, at a step that only one of the targets can perform.
  std::string cut_short = {};
};

PairOutcome RunPair(const Case& one, const Pair& pair);

}  // namespace atrest::compare
