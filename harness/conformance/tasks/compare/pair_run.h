// A second server as the oracle of the executor (oracles/run/execute.h). The two are compared after
// each step: what was seen, and, whenever both are stopped, every record on disk. Unless both have
// the files of NATS Streaming, only results and whole answers are compared, and a store with its
// own format may differ in some of these (allowed_differences.h). The first other result that
// differs ends the case, but a round goes on as long as both servers do. A case is inconclusive
// where a target leaves its driver in doubt, where both do not answer, or where the harness fails.
// Ownership: makes the drivers, which end with the run; the rest is borrowed.
// Threads: one.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/rounds/case.h"
#include "harness/conformance/oracles/peer/facts.h"
#include "harness/conformance/decide/generated/fault.h"
#include "harness/conformance/cases/suite/suite.h"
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
  std::vector<std::string> accepted = {};  // Patterns for the kinds of intended differences.
  Records records = {};
  std::function<bool()> is_over = {};  // It ends an execution before its next step.
};

struct Difference {
  size_t step = 0;  // from 0
  Mismatch mismatch;
  std::string kind = {};     // It stays the same while a case is shrunk.
  std::string history = {};  // In a round; empty if the step is one of all histories.
  // What the model holds against what one server has answered. Its kind is empty for nothing.
  Fault fault = {};
  policy::Blames blames = {};
  bool needs_read = false;  // The model has also seen a read of the whole stream after the step.
  // As in Symptom, for each server. They are equal if a server alone would not show the field.
  std::array<std::string, 2> values = {};
  size_t part = 0;
  bool has_records = false;
};

struct PairOutcome {
  std::optional<Difference> difference;  // The one that has ended the case.
  std::string inconclusive;        // why nothing can be said; "" where something can
  std::vector<std::string> trace;  // one line for each step performed, with what both did
  // Set if the case has messages to publish and the targets accepted none. This may be the right
  // answer to its settings, but a comparison of nothing else proves nothing.
  std::string idle = {};
  // Set if the case has ended early, at a step that only one of the targets can perform.
  std::string cut_short = {};
  std::vector<Difference> others = {};  // In each history, the first of each kind.
  std::set<std::string> notices = {};   // Sentences about differences that never count.
  std::set<std::string> accepted = {};  // The kinds of differences that the user has accepted.
  size_t compared = 0;                  // Steps, without those that follow a wrong result.
  size_t planned = 0;    // Steps, without those after a refused start or after `is_over`.
  size_t unreached = 0;  // Steps after an early end.
};

class Arguments;

struct HowToRun {
  Arguments* arguments = nullptr;  // A round needs them the first time.
  bool is_turned = false;          // The right server goes first.
};
PairOutcome RunPair(const Case& one, const Pair& pair, const HowToRun& how = {});

// What one server shows of `one.shows`.
struct Shown {
  std::string doubt;   // Why that is unknown; empty if it is known.
  uint64_t size = 0;   // Of the fault, or 1 for another value.
  std::string seen = {};
  std::vector<std::string> trace = {};
};
// The other target of the pair is not used.
Shown RunAlone(const Case& one, const Pair& pair, const Target& target);

}  // namespace atrest::compare
