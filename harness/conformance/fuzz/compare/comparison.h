// A campaign whose oracle is a second server, for `compare` and for `fuzz --baseline`. Jobs perform
// the cases and the rounds, and then shrink one example of each kind of difference.
// Errors: a Status if a case cannot be saved.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/blame.h"
#include "harness/conformance/fuzz/compare/compare.h"

namespace atrest::compare {

struct Plan {
  Pair pair;
  Records records = {};
  bool has_baseline = false;  // It is the left server.
  size_t steps = 30;
  uint64_t seed = 1;       // Of the first case, and of the first round.
  uint64_t seed_step = 1;  // Shards leave seeds to each other.
  uint64_t cases = 0;
  std::vector<const generate::Property*> properties = {nullptr};  // The cases take them in turn.
  uint64_t histories = 0;                                         // Of all rounds.
  uint64_t jobs = 1;
  int64_t time_ms = 0;  // Nothing is begun after this time; 0 means no limit.
  size_t shrink_runs = 0;
  int64_t shrink_ms = 0;  // For all differences; 0 means no limit.
  std::string keep = {};  // The folder for the cases that differ.
  bool is_verbose = false;
};

struct Divergence {
  std::string case_text;  // As PrintCase writes it.
  std::vector<std::string> steps;
  uint64_t seed = 0;
  bool is_dense = false;
  Difference difference;
  Blames blames = {};
  Weight weight = Weight::kCounts;
  bool is_steady = true;
  enum class Stage { kUnexamined, kUnshrunk, kFinal } stage = Stage::kFinal;
  std::string file = {};  // Empty unless it is saved.
};

struct Comparison {
  std::array<uint64_t, 4> cases = {};  // By CaseReport::Kind.
  uint64_t idle = 0;                   // The equal cases in which nothing was stored.
  uint64_t histories = 0;
  uint64_t whole_rounds = 0;  // Both servers have reached their end.
  uint64_t steps = 0;
  uint64_t compared = 0;   // Of the steps.
  uint64_t unsteady = 0;   // Differences in details and in rounds that were chance.
  std::string doubt = {};  // Why the first inconclusive or idle case is so.
  std::set<std::string> notices = {};
  std::vector<std::string> trace = {};
  std::vector<Divergence> divergences = {};  // One of each kind and weight.
  std::string error = {};                    // Why a job was lost, which has ended the comparison.

  uint64_t CasesThatAre(CaseReport::Kind kind) const { return cases.at(static_cast<size_t>(kind)); }
  size_t Count(Weight weight) const;
};

// `watch` is told about once a second how many of the cases and rounds are done.
Result<Comparison> RunComparison(const Plan& plan,
                                 const std::function<void(size_t done, size_t all)>& watch);

// Performs a saved case as it is. The targets' directories keep the first execution.
Result<Comparison> ReplayCase(const Plan& plan, const Case& one);

}  // namespace atrest::compare
