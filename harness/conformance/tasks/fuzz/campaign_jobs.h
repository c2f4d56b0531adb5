// A campaign's cases shared by processes (drivers/process/jobs.h). A process that dies, or that is
// ended because a case takes too long, takes with it no more than that case: the case is noted as a
// failure and another process goes on behind it.
// Bounds: the number of cases, the time of all and of each, the memory of a process, and the number
// of processes that may be lost (kLostMax).
// Errors: in the outcome, beside what was found before: processes or targets that cannot be made,
// and more lost processes than kLostMax.
// Threads: one; where runner::Interruption notes a signal, the campaign ends early, with what was
// found.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "harness/conformance/tasks/fuzz/case_source.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::campaign {

inline constexpr uint64_t kLostMax = 200;
// What has begun when the time of a campaign is over may go on for so long.
inline constexpr int64_t kOvertimeMs = 60'000;
// The number of cases of a campaign that only its time limits.
inline constexpr uint64_t kEndless = 1'000'000'000'000;

struct JobOptions {
  uint64_t seed = 1;
  uint64_t cases = 1000;  // of all shards together
  uint64_t jobs = 1;
  uint64_t shard = 0;  // of SHARDS, from 0
  uint64_t shards = 1;
  int64_t time_ms = 0;  // of all cases; 0 for no limit
  uint64_t memory_max = uint64_t{8} << 30;  // of a process, bytes
  uint64_t jobs_with_parts = 0;             // As in runner::Jobs.
};

struct JobsOutcome {
  Tally tally;
  bool interrupted = false;  // by a signal
  double seconds = 0;
  Status failed;  // why it ended early, if it did
};

// How many of the cases are the shard's, and the seed of one of them, from 0.
uint64_t CasesOfShard(const JobOptions& options);
inline uint64_t SeedOf(const JobOptions& options, uint64_t number) {
  return options.seed + options.shard + options.shards * number;
}

// An outcome is larger than a stack frame should be. `watch` sees it after each case, and about
// once a second.
using Watch = std::function<void(const JobsOutcome&)>;
std::unique_ptr<JobsOutcome> RunJobs(const CaseSource& cases, const JobOptions& options,
                                     env::Clock& clock, const Watch& watch = {});

}  // namespace atrest::campaign
