// A run that is kept on disk, as evidence for people and for the property library. It has a head,
// and one folder for each scenario; docs/reference/runs.md has the layout.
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

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/saved_secrets.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::runner {

struct RunOptions;  // See run.h.

// What is the same for all scenarios of a kept run.
struct KeptHead {
  std::string target;
  std::string server;
  uint64_t seed = 1;
  driver::TargetInfo info;
  std::set<std::string> left_out = {};  // As in verdict::RunSummary.
  std::string release = {};             // Of the atrest that has saved it. Only reading sets it.
};
KeptHead HeadOf(const RunOptions& options, const driver::TargetInfo& info);
// DIRECTORY may hold an earlier kept run, and nothing else. kInvalid "DIRECTORY: why".
Status MayKeepIn(env::FileSystem& files, const std::string& directory);
Status WriteHead(env::FileSystem& files, const std::string& directory, const KeptHead& head);
Result<KeptHead> ReadHead(env::FileSystem& files, const std::string& directory);
nlohmann::json ToJson(const KeptHead& head);
KeptHead HeadFrom(const nlohmann::json& json);  // Throws nlohmann::json::exception.
// The file in which a command saves its results when it ends (run_results.h).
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
  // After the last step. SCENARIO: its file's text.
  Status End(const std::string& scenario, const verdict::Verdict& verdict);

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
