// What a campaign found, for people, as JSON and as the exit code that follows from the rules of
// its failures. Layout of the JSON: an object with "options", "cases", "failures" (each
// with its fingerprint, how often and from which seed on it came, the file of its reproduction and
// the commands that repeat it), "known_defects", "properties" and "coverage".
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/campaign/campaign_jobs.h"
#include "harness/conformance/fuzz/campaign/reduce_failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::campaign {

struct Report {
  std::vector<std::pair<std::string, std::string>> options;  // as they were printed first
  std::string target;                                        // as on the command line
  // What else its commands need, as a shell takes it: both (" --server P"), one of them.
  std::string more_arguments;
  std::string fuzz_arguments;
  std::string replay_arguments;
  const JobsOutcome* outcome = nullptr;
  std::set<std::string> capabilities;
  bool has_baseline = false;
  int signal = 0;           // The one that has interrupted the campaign or its reductions.
  bool is_verbose = false;  // Otherwise the summary fits one screen.
  size_t steps = 20;
  size_t history_steps = 0;
  generate::Features features;  // Those that the campaign's histories can use.
  std::map<std::string, std::string> summaries;  // Of the known defects, by id.
  // By the index of the failure in the tally.
  std::map<size_t, Reduced> reduced;
};

// Indices of the tally's failures. New ones that fail the run come first, the gravest at the top.
std::vector<size_t> InOrder(const Tally& tally);

// For example "regression, conformance: fail J-kept (model)".
std::string HeadingOf(const Failure& failure);
// For example "2 regressions, 1 also in the baseline", which counts kinds of failure.
std::string KindsText(const Report& report, const Tally& tally);
// The command that runs the case as it was generated.
std::string AgainCommand(const Report& report, const Failure& failure);

// Prints each failure in full, and then the summary.
void PrintReport(const Report& report, std::ostream& out);
std::string JsonOf(const Report& report);
verdict::ExitCode ExitCodeOf(const Report& report);

}  // namespace atrest::campaign
