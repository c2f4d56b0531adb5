// The options --shard and --results of `run`: takes a shard's part of the run, and saves what
// `judge` needs to join the shards or to update a list.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/target.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/run_results.h"

namespace atrest::cli {

struct SavingArguments {
  std::string shard;    // "I/N", or empty for the whole run.
  std::string results;  // The file for them, besides the one in a saved run. It may be empty.
};

void AddSavingOptions(options::Verb verb, SavingArguments& arguments);

// Changes with every file that makes the target what it is, but not with their paths.
std::string FingerprintOfBuild(const Target& target);

// For the commands without shards: adds the results to the saved run in `keep`, unless that is "".
void SaveResults(const std::string& keep, const verdict::RunSummary& summary);

class RunSaving {
 public:
  // It empties the file of --results, so that an earlier run cannot pass for this one.
  explicit RunSaving(const SavingArguments& arguments);

  bool is_shard() const { return is_shard_; }
  // The caller adds what only it knows.
  runner::RunResults& results() { return results_; }
  // Where `judge` finds the results; empty if they are not saved.
  const std::string& location() const { return location_; }

  // Notes `scenarios` as the pieces of the whole run, and removes those of the other shards.
  void TakePart(const suite::Suite& suite, const driver::TargetInfo& target, size_t depth,
                std::vector<scenario::Scenario>& scenarios, runner::RunOptions& options);
  // The first `own_notices` of the summary's notices do not depend on the lists. A failure to save
  // becomes the summary's late error.
  void Save(verdict::RunSummary& summary, size_t own_notices);

 private:
  bool is_shard_;
  runner::RunResults results_;
  OutputFile file_;
  std::string keep_;
  std::string location_;
};

}  // namespace atrest::cli
