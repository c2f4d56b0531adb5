// Writes the bash script that repeats the steps of a failure. The script has no oracle: it compares
// the server's answers with the recorded ones, and says so if they cannot show the failure.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/conformance/execute/shell_text.h"
#include "harness/conformance/report/reproduction/failure_folder.h"

namespace atrest::reproduction {

inline constexpr char kScriptFile[] = "reproduce.sh";
// A script that cannot decide only performs the steps, and has this name instead.
inline constexpr char kStepsFile[] = "steps.sh";
inline constexpr char kFunctionsFile[] = "functions.sh";

struct Script {
  FolderFiles files = {};        // It is empty if there is no script.
  std::string usage = {};        // The command that runs it.
  std::string first_start = {};  // The command with which it first starts a single server.
  std::string limit = {};        // Why it cannot decide, or why there is none; otherwise empty.
  std::string request = {};      // The commands of a lookup or an inquiry that shows the failure.
};

Script ScriptOf(const Failure& failure, const Launcher& launcher);

}  // namespace atrest::reproduction
