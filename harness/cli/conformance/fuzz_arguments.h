// The options of `atrest fuzz`.
// Errors: CommandError.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/target.h"
#include "harness/conformance/tasks/fuzz/campaign_jobs.h"
#include "harness/conformance/tasks/fuzz/cases.h"

namespace atrest::cli {

struct FuzzArguments {
  Target target;  // The command opens it once it has checked the arguments.
  campaign::JobOptions jobs;
  std::vector<std::string> rows;
  std::vector<std::string> patterns;
  std::vector<std::string> selected;  // The patterns, with the properties of each category.
  std::string shard = "0/1";
  std::string root;
  std::string keep;  // "": nothing is saved
  std::string json;
  std::string write_cases;
  std::string known;  // "none" makes every failure new.
  std::string baseline;
  std::vector<std::string> accepted;
  int64_t case_ms = campaign::CaseOptions().case_ms;
  size_t steps = 20;
  uint64_t messages = 0;
  std::string features;
  int64_t time_s = 0;
  int64_t shrink_s = 60;
  uint64_t driver_seed = 1;
  uint64_t attempts = 1;
  bool has_case_time = false;
  bool has_cases = false;
  bool has_steps = false;
  bool has_jobs = false;
  bool list = false;
  bool strict = false;
  bool verbose = false;
};

void AddFuzzOptions(options::Verb verb, FuzzArguments& arguments);

// The value of --features.
generate::Features ParseFeatures(const std::string& list);

}  // namespace atrest::cli
