// The target of a command, after its name has been looked up and its program has been tried. A
// command does that once, at its start, and then passes this value on.
// Errors: CommandError, as for RequireTarget.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::cli {

struct Target : TargetArguments {
  driver::DriverFactory make = {};  // Each call gives an instance with an empty store.
  std::optional<driver::TargetFile> program = {};  // Only a server program has one.
  std::string adapter = {};                        // Only an adapter has this command.
  bool is_in_process = false;
  uint64_t default_jobs = 1;
  // It tells the saved folder of a failure how the target is started, and is never null.
  std::shared_ptr<const reproduction::Launcher> launcher = {};
};

// Target files are found below `root`. REQUIRES: ResolveTarget has named the target.
Target OpenTarget(const TargetArguments& given, const std::string& root, bool must_start = true);
std::vector<Target> OpenTargets(const std::vector<TargetArguments>& given, const std::string& root);

// Fresh references to compare with, in this process.
driver::DriverFactory ReferenceFactory(const std::string& root);

}  // namespace atrest::cli
