// The variables from which a configuration file of either server takes its keys.
// Errors: none. A file that cannot be read or parsed has no variables. No result contains a key.
// Threads: none may change the environment meanwhile.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/analysis/jetstream/config/config_text.h"

namespace atrest::analysis {

// Returns the names of the environment variables that hold keys, and of the file's own variables.
std::vector<std::string> KeyVariablesOf(const std::string& file);

struct UnparsableKey {
  std::string refusal;  // A clause, like ServerConfig::refusal.
  std::string advice;   // In whole sentences.
};
// Returns nothing unless a key's variable has a value here that a server cannot parse as a string.
std::optional<UnparsableKey> UnparsableKeyOf(const std::string& file, ConfigSyntax syntax);

}  // namespace atrest::analysis
