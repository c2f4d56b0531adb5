// What a campaign needs of its cases, whichever oracle judges them.
// Errors: a Status if the harness fails. What a target does is in the tally.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/tasks/fuzz/tally.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::campaign {

struct Reduced {
  using Lines = std::vector<std::pair<std::string, std::string>>;

  bool reproduced = false;
  std::string file;  // The scenario.
  uint64_t steps = 0;
  uint64_t executions = 0;
  bool complete = false;  // Nothing is left to be tried.
  std::string trouble;  // What has ended the reduction early. The file may then be the whole case.
  std::string report;   // The path of the report for maintainers, if there is one.
  // What the reduced scenario does and shows.
  std::vector<std::string> step_lines;
  std::string expected;
  std::string seen;
  Lines lines = {};  // What the report says of a difference between two servers, with labels.
};

struct ReduceOptions {
  std::string directory;  // It gets a file and a snapshot for each failure.
  int64_t time_ms = 60'000;
  uint64_t executions_max = 150;
  uint64_t jobs = 1;
  int64_t grace_ms = 30'000;  // For the executions that save the store and the report.
  reproduction::Launcher launcher = {};
  bool has_baseline = false;
};

class CaseSource {
 public:
  virtual ~CaseSource() = default;

  // Executes the case of the seed, and notes what it has shown.
  virtual Status Run(uint64_t seed, Tally& tally) const = 0;
  // Notes a case whose process has ended in this way (drivers/process/jobs.h).
  virtual Status NoteLost(uint64_t seed, const std::string& how, Tally& tally) const = 0;
  // How long Run may take; 0 if it limits that itself.
  virtual int64_t piece_ms() const = 0;

  virtual std::string FileOf(const Failure& failure, const ReduceOptions& options) const = 0;
  // Saves the failure's case as it is, and for a race also the store that it has left.
  virtual Result<Reduced> Save(const Failure& failure, const ReduceOptions& options,
                               env::FileSystem& files) const = 0;
  // Saves the smallest case that still shows the failure. ReduceAll calls it in a worker.
  virtual Status Reduce(const Failure& failure, const ReduceOptions& options,
                        env::FileSystem& files, env::Clock& clock, Reduced& reduced) const = 0;
};

}  // namespace atrest::campaign
