// Tells the saved folders of failures how the target of a command is started.
// Threads: one.
#pragma once

#include <memory>
#include <string>

#include "harness/cli/conformance/run_reporters.h"

namespace atrest::cli {

// The result is never null. Target files are found below `root`.
std::shared_ptr<const reproduction::Launcher> LauncherFor(const TargetArguments& target,
                                                          const std::string& root);

}  // namespace atrest::cli
