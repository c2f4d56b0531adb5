// A campaign whose oracle is a second server, for `compare` and for `fuzz --baseline`. Jobs perform
// the cases and the rounds, and examine their differences side by side (examination.h). Those that
// matter are then shrunk.
// Errors: a Status if a case cannot be saved.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/difference.h"
#include "harness/conformance/tasks/compare/isolation.h"

namespace atrest::compare {

struct Plan {
  Pair pair;
  bool has_baseline = false;      // It is the left server.
  bool is_deterministic = false;  // Both targets are, so no failure is a race.
  size_t steps = 30;
  uint64_t seed = 1;       // Of the first case, and of the first round.
  uint64_t seed_step = 1;  // Shards leave seeds to each other.
  uint64_t cases = 0;
  std::vector<const generate::Property*> properties = {nullptr};  // The cases take them in turn.
  uint64_t histories = 0;                                         // Of all rounds.
  uint64_t attempts = 1;   // Each case and round passes only after so many executions.
  uint64_t jobs = 1;       // For all the work.
  uint64_t case_jobs = 1;  // So many of them may perform cases and rounds.
  // The cases and rounds end after this time, and their examinations at most a minute later.
  int64_t time_ms = 0;  // 0 means no limit.
  size_t shrink_runs = 0;
  int64_t shrink_ms = 0;  // For all differences; 0 means no limit.
  std::string keep = {};  // The folder for the cases that differ.
  bool is_verbose = false;
};

// Examinations mostly wait, so by default they get twice the jobs of a run, unless that has one.
inline uint64_t JobsForExaminations(uint64_t of_run) { return of_run > 1 ? 2 * of_run : 1; }

struct Comparison {
  uint64_t cases = 0;
  uint64_t equal = 0;
  uint64_t inconclusive = 0;
  uint64_t idle = 0;  // The equal cases in which nothing was stored.
  uint64_t histories = 0;
  uint64_t steps = 0;
  uint64_t compared = 0;    // Of the steps.
  uint64_t unreached = 0;   // The steps after the early end of a round.
  uint64_t unfinished = 0;  // Executions that had not ended when the time was over.
  uint64_t unsteady = 0;    // Differences that were chance.
  std::string doubt = {};   // Why the first inconclusive or idle case is so.
  std::set<std::string> notices = {};
  std::set<std::string> accepted = {};  // The kinds of differences that the user has accepted.
  std::vector<std::string> trace = {};
  std::vector<Divergence> divergences = {};  // One of each kind and rule; the gravest come first.
  int64_t shrink_ms = 0;                     // The time that shrinking has taken.
  std::string error = {};                    // Why a job was lost, which has ended the comparison.

  size_t CountFailures() const;
  // A clause for the losses, leaks and crashes that do not count, if there are any.
  std::vector<std::string> AcceptedHarm() const;
  // Why it cannot pass even without a failure; empty if it can.
  std::string WhyUndecided() const;
};

struct Events {
  // Is told about once a second how many of the cases and rounds are done, or how many differences
  // are shrunk.
  std::function<void(size_t done, size_t all, bool is_shrinking)> progress = {};
  // Is told of the first failure of each kind, as soon as it has been saved.
  std::function<void(const Divergence&)> found = {};
};

Result<Comparison> RunComparison(const Plan& plan, const Events& events);

// Performs a saved case as it is. The targets' directories keep the first execution.
Result<Comparison> ReplayCase(const Plan& plan, const Case& one);

// The options for cases of about `steps` steps that both targets can perform. It is kInvalid if
// only one of them is a JetStream server.
Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps);

}  // namespace atrest::compare
