// Translates the settings of a scenario into the command line of a server program.
// Errors: kUnsupported for a setting that the target has no option for, and kInvalid for settings
// that contradict each other.
// Threads: pure functions.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/server/server_process.h"

namespace atrest::driver {

struct StartCommand {
  std::vector<std::string> arguments = {};
  // If it is set, the arguments expect this text in kConfigFile in the scratch folder.
  std::optional<std::string> configuration = {};
};

// Whether the arguments make a single server the node of a cluster.
bool IsClusteredByArguments(const scenario::Settings& settings);

// The text of the configuration file that the settings ask for.
std::string ConfigTextOf(const scenario::Settings& settings,
                         const std::map<std::string, std::string>& keys);

// `control` is the path of the control channel, if the target has one.
Result<StartCommand> StartCommandOf(const TargetFile& target, const Place& place,
                                    const std::string& port, const std::string& control,
                                    const scenario::Settings& settings,
                                    const std::map<std::string, std::string>& keys);

}  // namespace atrest::driver
