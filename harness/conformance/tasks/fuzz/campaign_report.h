// What a campaign found, for people, as JSON and as the exit code that follows from the rules of
// its failures. Layout of the JSON: an object with "options", "cases", "failures" (each
// with its fingerprint, how often and from which seed on it came, the file of its reproduction and
// the commands that repeat it), "known_defects", "properties" and "coverage".
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/conformance/tasks/fuzz/campaign_jobs.h"
#include "harness/conformance/tasks/fuzz/reduce_failure.h"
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
  bool keeps_failure = true;  // After Ctrl-C, a failure still decides the exit code.
  bool is_verbose = false;  // Otherwise only what fails the run is shown in full.
  uint64_t seed = 1;
  size_t steps = 20;
  size_t history_steps = 0;
  generate::Features features;  // Those that the campaign's histories can use.
  std::map<std::string, std::string> summaries;  // Of the known defects, by id.
  std::map<std::string, suite::DefectCost> costs;  // The same.
  // By the index of the failure in the tally.
  std::map<size_t, std::vector<std::string>> whole_cases;  // Their steps, as generated.
  std::map<size_t, Reduced> reduced;
  const scenario::Requirements* requirements = nullptr;  // They say what was expected.
  std::vector<std::string> unchecked;  // A sentence for each check that no case makes.
  std::string why_untested;  // Why no case could run; empty if they could.
  // Returns the command that shows a difference again. It is set if two servers were compared.
  std::function<std::string(const Failure&, const Reduced&)> repeat_difference;

  Reduced ReducedOf(size_t index) const {
    return reduced.contains(index) ? reduced.at(index) : Reduced();
  }
};

// As a value of --property, this selects the rounds. Each case is then one dense history.
inline constexpr char kDenseProperty[] = "property/dense";

// Indices of the tally's failures. New ones that fail the run come first, the gravest at the top.
std::vector<size_t> InOrder(const Tally& tally);

// The failures of a campaign that has checked too little.
std::vector<Failure> LackOfEvidence(const Report& report);
bool IsShownInFull(const Report& report, const Failure& failure);

// For example " (seed 7 has not passed)", for the line of progress.
std::string ProgressText(const Tally& tally);
std::string ReplayCommand(const Report& report, const Reduced& reduced);
// The command that runs the case as it was generated.
std::string AgainCommand(const Report& report, const Failure& failure);

// Prints each failure once, and then the last line (campaign_text.cc).
void PrintReport(const Report& report, std::ostream& out);
std::string JsonOf(const Report& report);
Conclusion ConclusionOf(const Report& report);

}  // namespace atrest::campaign
