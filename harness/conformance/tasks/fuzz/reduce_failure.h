// Makes of a failure that a campaign found one reproduction: the case minimised
// (decide/shrink/reproduce.h) and written as a scenario file with a snapshot of the store before
// the step that fails. It is done in a process of its own, since a target in this process may take
// it along.
// Errors: a Status where nothing could be written; a failure that does not come again is said so.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::campaign {

// A smaller case of a race is executed so often before it is taken to pass.
inline constexpr size_t kTriesOfRace = 4;

struct Reduced {
  bool reproduced = false;
  std::string file;    // the scenario
  uint64_t steps = 0;  // of it
  uint64_t executions = 0;
  bool complete = false;  // nothing is left to be tried
  std::string trouble;    // what ended it, if not itself: the file may be the case as it was
  std::string report;     // The path of the report for maintainers, if there is one.
  // What the reduced scenario does and shows.
  std::vector<std::string> step_lines;
  std::string expected;
  std::string seen;
};

struct ReduceOptions {
  std::string directory;  // gets a file and a snapshot for each failure
  int64_t time_ms = 60'000;
  uint64_t executions_max = 150;
  uint64_t jobs = 1;
  int64_t grace_ms = 30'000;  // for the executions that save the store and the report
  reproduction::Launcher launcher = {};
  bool has_baseline = false;
};

// The name of FAILURE's file: "hardening-H-swap-ideal".
std::string NameOf(const Failure& failure);

// Saves the failure's case as it was generated, and for a race also the store that it has left.
Result<Reduced> SaveCase(const Failure& failure, const Cases& cases, const ReduceOptions& options,
                         env::FileSystem& files);

// One for each failure, which has its share of the time that is left when it is taken up. Those for
// which none is left have no file.
std::vector<Result<Reduced>> ReduceAll(const std::vector<Failure>& failures, const Cases& cases,
                                       const ReduceOptions& options, env::FileSystem& files,
                                       env::Clock& clock);

// The scenario as it is to be saved: it cites what FAILURE broke, in its suite, and is judged for
// that when it is run again.
scenario::Scenario Citing(const Failure& failure, scenario::Scenario scenario,
                          const scenario::Requirements& requirements);

std::vector<std::string> StepLines(const scenario::Scenario& scenario);

}  // namespace atrest::campaign
