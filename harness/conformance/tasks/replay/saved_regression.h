// The file regression.json, which makes the folder of a saved failure tell two builds apart. It
// says how to execute the folder's scenario, and which one finding to seek.
// Errors: those of the file system; kInvalid for a file that holds something else.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <string>

#include "harness/conformance/decide/policy/sought_finding.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::answer {

inline constexpr char kRegressionFile[] = "regression.json";

struct SavedRegression {
  enum class Execution {
    kScenario,  // The first failure ends it, and a survey follows.
    kAllSteps,  // It goes on after each failure.
    kCrashes,   // It is a crash workload.
  };
  std::string id = {};  // That of the scenario.
  Execution execution = Execution::kScenario;
  size_t attempts = 1;
  policy::SoughtFinding sought = {};

  const char* scenario_file() const {
    return execution == Execution::kCrashes ? "workload.json" : "scenario.json";
  }
};

Status SaveRegression(const SavedRegression& saved, env::FileSystem& files,
                      const std::string& folder);
Result<SavedRegression> LoadRegression(env::FileSystem& files, const std::string& folder);

}  // namespace atrest::answer
