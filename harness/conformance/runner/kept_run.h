// A run that is kept on disk, so that it can be judged again without the target (kept_judge.h). One
// folder a scenario, and a head; docs/test-a-server.md has the layout.
// Errors: kIo where the disk refuses; kInvalid "PATH: why" for a head that is not one of ours.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/runner/execute.h"
#include "harness/conformance/runner/own_format/experiment.h"
#include "harness/conformance/runner/saved_secrets.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::runner {

// What is the same for all scenarios of a kept run.
struct KeptHead {
  std::string target;
  std::string server;
  uint64_t seed = 1;
  driver::TargetInfo info;
  std::vector<std::string> scenarios;  // ids, in the order run
  // Those that counted, of the suite version that was asked for; empty: all did.
  std::set<std::string> requirements = {};
  std::string suite_version = {};  // that was asked for; "" for none
  std::set<std::string> left_out = {};  // As in verdict::RunSummary.
  bool is_users_file = false;           // As in judge::Options.
  bool is_shard = false;                // It is only a part of a run.
  bool has_trials = false;              // Only the results have their verdicts.
  std::string release = {};             // Of the atrest that has saved it. Only reading sets it.
};
// DIRECTORY may hold an earlier kept run, and nothing else. kInvalid "DIRECTORY: why".
Status MayKeepIn(env::FileSystem& files, const std::string& directory);
Status WriteHead(env::FileSystem& files, const std::string& directory, const KeptHead& head);
Result<KeptHead> ReadHead(env::FileSystem& files, const std::string& directory);
nlohmann::json ToJson(const KeptHead& head);
KeptHead HeadFrom(const nlohmann::json& json);  // Throws nlohmann::json::exception.
// The file in which `atrest run` saves its results (run_results.h). Other commands save none.
inline std::string ResultsIn(const std::string& directory) { return directory + "/results.json"; }

// A JSON file of a kept run.
Result<nlohmann::json> ReadKept(env::FileSystem& files, const std::string& path);

// Writes one scenario of a kept run while it is executed: what was seen in each step, on each node
// that it was done to, and the files of the target that the step changed.
class KeepObserver : public StepObserver {
 public:
  // FOLDER: the scenario's. FILES is where the run is kept, whatever the target's own is.
  KeepObserver(env::FileSystem& files, std::string folder, SavedSecrets secrets = {})
      : files_(files), folder_(std::move(folder)), secrets_(std::move(secrets)) {}

  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;
  // After the last step. SCENARIO: its file's text. DRIVER is asked for what kept it from being
  // ready.
  Status End(const std::string& scenario, const verdict::Verdict& verdict, driver::Driver& driver,
             const ExperimentResult& experiments = {});

 private:
  struct Tree {
    std::set<std::string> directories;
    std::map<std::string, std::string> hashes;  // of files, by path
  };
  // Lists the target's files into TREE and keeps those that changed in CHANGES.
  Status Walk(driver::Driver& driver, const std::string& below, const std::string& to, Tree& tree,
              nlohmann::json& changes);

  env::FileSystem& files_;
  std::string folder_;
  SavedSecrets secrets_;
  Tree last_;
  nlohmann::json steps_ = nlohmann::json::array();
};

}  // namespace atrest::runner
